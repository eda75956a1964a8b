extends RefCounted

const SOURCE := ""
