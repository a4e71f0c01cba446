# The program of build/test-plan. Its input files are the sources of all integration tests.
BEGIN {
  # As tests.forks in the pom of the system tests.
  FORKS = 3
  # For a class that has not been measured.
  USUAL_SECONDS = 60
  # A run may exceed the longest shard by this time, so that a few changed classes displace nothing.
  SPARE_SECONDS = 120
  # Building and starting the containers, once in each run that needs them.
  CONTAINER_START_SECONDS = 480
  # Their classes together are too long for one shard, so they form groups of at most this time.
  CONTAINER_GROUP_SECONDS = 720
  SHARDS = 8
  while ((getline < "build/test-seconds.txt") > 0) {
    if (/^[A-Z]/) measured[$1] = $2 + 0
    if (/^# Shards: /) SHARDS = $3 + 0
  }
}

FNR == 1 {
  class = FILENAME; sub(/.*\//, "", class); sub(/\.java$/, "", class)
  if (class in file) refuse(FILENAME " has the same name as " file[class] "; rename one")
  classes[++count] = class
  file[class] = FILENAME
  # The classes of a group go into one shard.
  group[class] = class
  isSerial[class] = FILENAME !~ /testing\/system\//
}
/^@Tag\("(quick|gate|measurement)"\)/ { split($0, words, "\""); tier[class] = words[2] }
/^ +@Tag\("(quick|gate)"\)/ { refuse(FILENAME ":" FNR ": in an integration test, only the class can have this tag") }
/^@Tag\("alone"\)/ { isSerial[class] = 1 }
# These share a cluster, whose start would cost each shard again.
/^@OnContainers/ { isSerial[class] = 1; needsContainers[class] = 1; group[class] = containerGroup(class) }
/^@OnSharedCluster/ { isSerial[class] = 1; group[class] = "shared" }

function refuse(problem) {
  print problem > "/dev/stderr"
  isRefused = 1
  exit 1
}

function max(a, b) { return a > b ? a : b }

function secondsOf(class) { return class in measured ? measured[class] : USUAL_SECONDS }

# Returns the first group that has room for the class.
function containerGroup(class,    i) {
  for (i = 1; filled[i] && filled[i] + secondsOf(class) > CONTAINER_GROUP_SECONDS; i++) continue
  filled[i] += secondsOf(class)
  return "containers " i
}

# A class without a time is placed by its name, unless it belongs to a group, which is too large for that.
function isBalanced(class) { return class in measured || group[class] != class }

# Adds a class to a run. Serial classes run one after the other. The others share the forks.
function add(run, class) {
  if (class in needsContainers) start[run] = CONTAINER_START_SECONDS
  if (isSerial[class]) {
    serial[run] += secondsOf(class)
  } else {
    parallel[run] += secondsOf(class)
    longest[run] = max(longest[run], secondsOf(class))
  }
}

# Returns the seconds that two runs take together. The second may be absent.
function duration(a, b) {
  return max(start[a], start[b]) + serial[a] + serial[b] \
    + max(max(longest[a], longest[b]), (parallel[a] + parallel[b]) / FORKS)
}

# Longest processing time first: each group goes into the shard that then ends first.
function balanceGroups(    i, name, largest, shard, best) {
  for (;;) {
    largest = ""
    for (i = 1; i <= count; i++) {
      name = group[classes[i]]
      if (!(name in shardOf) && duration(name) > duration(largest)) largest = name
    }
    if (largest == "") return
    best = 1
    for (shard = 2; shard <= SHARDS; shard++) if (duration(shard, largest) < duration(best, largest)) best = shard
    shardOf[largest] = best
    start[best] = max(start[best], start[largest])
    serial[best] += serial[largest]
    parallel[best] += parallel[largest]
    longest[best] = max(longest[best], longest[largest])
  }
}

# The name decides, so a new class moves no other class.
function shardByName(name,    i, hash) {
  for (i = 1; i <= length(name); i++) {
    hash = (hash * 31 + index("abcdefghijklmnopqrstuvwxyz0123456789", tolower(substr(name, i, 1)))) % 65521
  }
  return 1 + hash % SHARDS
}

# Takes the classes of the input in their order, as far as the time of one shard allows.
function fit(    shard, budget) {
  for (shard = 1; shard <= SHARDS; shard++) budget = max(budget, duration(shard) + SPARE_SECONDS)
  while ((getline < "/dev/stdin") > 0) {
    if (!($1 in file) || $1 in tier || seen[$1]++) continue
    add("only " $1, $1)
    if (duration("chosen", "only " $1) > budget) {
      print "omit", $0
    } else {
      add("chosen", $1)
      print "run", $0
    }
  }
}

END {
  if (isRefused) exit 1
  for (class in file) if (!(class in tier) && isBalanced(class)) add(group[class], class)
  balanceGroups()
  for (i = 1; i <= count; i++) {
    class = classes[i]
    if (!(group[class] in shardOf)) shardOf[group[class]] = shardByName(group[class])
    if (!(class in tier) && !isBalanced(class)) add(shardOf[group[class]], class)
    if (action == "list") print class, (class in tier ? tier[class] : shardOf[group[class]]), file[class]
  }
  if (action == "shards") for (i = 1; i <= SHARDS; i++) printf "%d %.0f\n", i, duration(i) / 60
  if (action == "fit") fit()
}
