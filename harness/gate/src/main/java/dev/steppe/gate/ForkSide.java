package dev.steppe.gate;

/** One of the two builds that a gate compares. */
public enum ForkSide {
    BASE,
    HEAD
}
