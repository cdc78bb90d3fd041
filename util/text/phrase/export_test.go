package phrase

var IsSimple = isSimple
