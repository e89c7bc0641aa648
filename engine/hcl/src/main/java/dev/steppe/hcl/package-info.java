/**
 * What does a text in HCL, the language of Nomad's job and configuration files, say?
 *
 * <p>{@link dev.steppe.hcl.HclDocument} reads a configuration file. {@link dev.steppe.hcl.HclFile} reads attributes and
 * blocks with their places, and {@link dev.steppe.hcl.Evaluator} computes the values of their expressions. A reference
 * that the file does not define, such as {@code ${attr.kernel.name}}, is a text for clients and stays as written. Owned
 * by the calling thread. Not here: the meaning of blocks ({@code jobfile}).
 */
@NullMarked
package dev.steppe.hcl;

import org.jspecify.annotations.NullMarked;
