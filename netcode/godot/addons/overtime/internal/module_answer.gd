extends RefCounted
## Reads an answer of the prediction module.

const _Reader := preload("reader.gd")

var _words: PackedInt32Array
var _at: int


func _init(words: PackedInt32Array, start := 1) -> void:
	_words = words
	_at = start


func unsigned() -> int:
	_at += 1
	return _words[_at - 1] & 0xffffffff


func number() -> float:
	return _take(8).decode_double(0)


func bytes() -> PackedByteArray:
	return _take(unsigned())


func text() -> String:
	return _Reader.decode_text(bytes())


func _take(size: int) -> PackedByteArray:
	var start := _at
	_at += (size + 3) >> 2
	return _words.slice(start, _at).to_byte_array().slice(0, size)
