package dev.steppe.hcl;

/** A position in a file: line and column, from 1. */
public record Place(int line, int column) {
    /** The first character of a file. */
    public static final Place START = new Place(1, 1);
}
