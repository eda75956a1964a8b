extends RefCounted
## Hands each message on once and in order, from whichever connection has it first. Messages are numbered as the main
## connection carries them; the welcome was number 0.

const Reader := preload("reader.gd")

const MAX_EARLY := 256 # copies further ahead are dropped; the main connection brings them

var _early: Dictionary[int, PackedByteArray] = {}
var _on_main := 1
var _taken := 1


## Whether messages were taken that the main connection has not brought yet.
func copies_ahead() -> bool:
	return _taken > _on_main


## Counts a message of the main connection, and returns whether it is new.
func direct() -> bool:
	_on_main += 1
	if _on_main <= _taken:
		return false
	_early.erase(_taken)
	_taken += 1
	return true


## Takes a list of copies, each with 16 bits of length, as far as it is well formed.
func copied(first: int, list: PackedByteArray) -> void:
	var at := 0
	var number := first
	while at + 2 <= list.size():
		var end := at + 2 + list.decode_u16(at)
		if end > list.size():
			return
		if number >= _taken and number < _taken + MAX_EARLY:
			_early[number] = list.slice(at + 2, end)
		at = end
		number += 1


## Takes the next message if a copy of it is there, and returns null otherwise.
func take() -> Reader:
	if _taken not in _early:
		return null
	var message := Reader.new(_early[_taken])
	_early.erase(_taken)
	_taken += 1
	return message
