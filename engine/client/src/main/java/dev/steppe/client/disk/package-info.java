/**
 * How are the directories of an allocation laid out, measured, sent to another node and deleted?
 *
 * <p>These classes work on paths and streams, and block the worker that calls them. Not here: when files are collected
 * or handed over ({@code client}), and safe access to the files of a task ({@code client.files}).
 */
@NullMarked
package dev.steppe.client.disk;

import org.jspecify.annotations.NullMarked;
