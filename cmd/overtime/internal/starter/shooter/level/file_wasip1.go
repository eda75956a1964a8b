package level

// File is not in the prediction module. Clients download the level, so they need no new module when it changes.
var File []byte
