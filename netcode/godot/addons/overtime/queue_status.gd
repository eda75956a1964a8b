class_name OvertimeQueueStatus
extends RefCounted
## Why a player waits in a queue, or in line while the servers are full.

const _Answer := preload("internal/answer.gd")

## Whether some of the party are not ready yet.
var is_gathering: bool
## The reason. It may contain other players' names: show it without BBCode.
var text: String
## How long the ticket has been in the queue, in seconds.
var waited: float
## The reason as a code, such as players, skill or leaver_wait. Servers may add codes.
var reason: String
## About how much longer the wait is, in seconds; -1 if that is unknown.
var estimate: float
## Whether waiting cannot help, as with a ping that is too high for the queue.
var is_hopeless: bool
## Null except during a ready check.
var ready_check: OvertimeReadyCheck
## The place in line, from 1, while the reason is capacity; 0 if it is unknown.
var position: int
## Where the player waits in line; empty if the servers have no regions.
var region: String
## A line for the player: the text, which names the position, and the estimate if there is one.
var summary: String:
	get:
		if estimate <= 0 or is_hopeless:
			return text
		var time := "%d s" % ceili(estimate) if estimate < 90 else "%d min" % roundi(estimate / 60)
		return "%s (about %s)" % [text, time]


func _init(answer: _Answer) -> void:
	is_gathering = answer.text("state") == "gathering"
	text = answer.text("text")
	waited = answer.number("waited_s")
	reason = answer.text("reason")
	estimate = answer.number("estimate_s") if "estimate_s" in answer.fields else -1.0
	position = answer.integer("position")
	region = answer.text("region")
	is_hopeless = answer.flag("hopeless")
	if "accept" in answer.fields:
		ready_check = OvertimeReadyCheck.new(answer.child("accept"))
