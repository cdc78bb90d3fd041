package extension

// NumDefaultConfigs is the number of names at the start of lang.UnderNames that COMPARE uses by
// default: three commit protocols and "replicated".
const NumDefaultConfigs = 4
