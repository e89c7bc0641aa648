package dev.steppe.demo;

import java.util.Locale;

/** What a step of a script does; see {@code engine/docs/measure/demo.md#scripts}. */
enum ScriptVerb {
    SUBMIT("RELEASE [at=REGION] [SETTING=VALUE…]", 1, 1),
    RACE("RELEASE REGION RELEASE REGION", 4, 4),
    PLAN("", 0, 0),
    RETRY("", 0, 0),
    REVERT("RELEASE", 1, 1),
    HOLD("[REGION]", 0, 1),
    RESUME("[REGION]", 0, 1),
    RELEASE("[REGION]", 0, 1),
    ABORT("[REGION]", 0, 1),
    UNBLOCK("REGION", 1, 1),
    FAIL("REGION", 1, 1),
    PROMOTE("REGION", 1, 1),
    SCALE("REGION COUNT", 2, 2),
    STOP("[REGION]", 0, 1),
    DISPATCH("REGION", 1, 1),
    DRAIN("REGION", 1, 1),
    BREAK("REGION RELEASE", 2, 2),
    MEND("REGION", 1, 1),
    MUTE("REGION", 1, 1),
    UNMUTE("REGION", 1, 1),
    CUT("REGION", 1, 1),
    JOIN("REGION", 1, 1),
    DOWN("REGION [leader]", 1, 2),
    UP("REGION", 1, 1),
    CLOCK("REGION [-]DURATION", 2, 2),
    WAIT("", 0, 0),
    AFTER("DURATION", 1, 1),
    RUNS("", 0, 0),
    COUNTS("", 0, 0),
    CHILDREN("", 0, 0),
    HEALTHY("", 0, 0),
    ORDER("", 0, 0),
    MOST("", 0, 0),
    REQUESTS("", 0, 0);

    private final String operands;
    private final int fewest;
    private final int most;

    ScriptVerb(String operands, int fewest, int most) {
        this.operands = operands;
        this.fewest = fewest;
        this.most = most;
    }

    /** As written in a script. */
    String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** How it is written, with its operands. */
    String usage() {
        return (text() + " " + operands).strip();
    }

    boolean takes(int count) {
        return count >= fewest && count <= most;
    }

    /** Whether it changes nothing and shows something else than the statuses. */
    boolean isQuestion() {
        return compareTo(RUNS) >= 0;
    }
}
