/**
 * How do trees of files become one stream, and back? Unpacks the archives of artifacts, and packs and unpacks the data
 * that an allocation hands to its replacement. Nothing is written outside the given directory, whatever an archive
 * says. Holds no state; calls block, and an interrupt ends them.
 */
@NullMarked
package dev.steppe.client.archive;

import org.jspecify.annotations.NullMarked;
