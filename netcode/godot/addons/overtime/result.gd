class_name OvertimeResult
extends RefCounted
## The result of a call of [OvertimeServer].

const _Answer := preload("internal/answer.gd")
const _Describe := preload("internal/describe.gd")

## Why the call has failed; null on success. After a failure, all other properties are empty.
var error: OvertimeError


func _init(answer: _Answer) -> void:
	error = answer.error


func _to_string() -> String:
	return "error: " + error.text if error else str(_Describe.fields(self))
