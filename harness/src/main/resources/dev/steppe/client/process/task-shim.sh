#!/bin/sh
# Starts one task and outlives the client: task-shim.sh RUN STDOUT STDERR COMMAND [ARGUMENT...]
#
# RUN is the beginning of the names of these files:
#   .claim   identity of this shim; whoever makes this file decides whether the task starts
#   .pid     identity of the task, which is also the number of its process group and session
#   .exit    the exit code, once nothing of the task runs any more
# An identity is the boot id and the line of /proc/PID/stat, whose start time tells two processes with one number apart.
run=$1 out=$2 err=$3

identity() {
  read -r boot < /proc/sys/kernel/random/boot_id
  read -r stat < "/proc/$1/stat"
  echo "$boot $stat"
}

identity $$ > "$run.claim.$$"
ln "$run.claim.$$" "$run.claim" 2> /dev/null
is_taken=$?
rm "$run.claim.$$"
[ $is_taken = 0 ] || exit 0

# In the foreground, since a shell makes its background commands ignore SIGINT and SIGQUIT. A shim that is told to end
# stays for the exit code.
trap : HUP INT TERM
# A client that was started by nohup ignores SIGHUP, and a shell cannot undo that for the task.
signals=
env --default-signal true 2> /dev/null && signals="env --default-signal"
set -- /bin/sh -c '
  run=$1
  shift 3
  read -r boot < /proc/sys/kernel/random/boot_id
  read -r stat < "/proc/$$/stat"
  echo "$boot $stat" > "$run.pid.new" && mv "$run.pid.new" "$run.pid" || exit 125
  exec "$@"' task "$@"
# In a shell of its own, since a shell writes "Terminated" to where the output of its command goes.
(exec $signals setsid "$@" < /dev/null >> "$out" 2>> "$err" 4> "$run.ready")
code=$?

# What the task left behind in its group ends with it.
if read -r boot pid rest < "$run.pid"; then
  kill -s KILL -- "-$pid" 2> /dev/null
fi
echo $code > "$run.exit.new" && mv "$run.exit.new" "$run.exit"
