/**
 * What does a template in the language of Go's {@code text/template} say, with the functions that job files use?
 *
 * <p>{@link dev.steppe.client.template.Template} is the entry point. A template comes from whoever may submit a job, so
 * its work and its output are bounded. Holds no state. Not here: where the text comes from, and where it goes.
 */
@NullMarked
package dev.steppe.client.template;

import org.jspecify.annotations.NullMarked;
