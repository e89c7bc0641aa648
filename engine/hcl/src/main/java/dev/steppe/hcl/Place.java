package dev.steppe.hcl;

import dev.steppe.base.Api;

/** A position in a file: line and column, from 1. */
@Api
public record Place(int line, int column) {
    /** The first character of a file. */
    public static final Place START = new Place(1, 1);
}
