extends RefCounted
## What the teams look like.

const Types := preload("res://mygame.gd")

const NAMES: Dictionary[int, String] = {Types.Constants.RED: "Red", Types.Constants.BLUE: "Blue"}
const COLORS: Dictionary[int, Color] = {Types.Constants.RED: Color("ff5a47"), Types.Constants.BLUE: Color("47a0ff")}
