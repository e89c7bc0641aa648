/**
 * How does a stored record or a command get another field? It ends in tagged optional {@link Fields}, and each
 * {@link Field} is declared once in the {@link FieldSet} of its record. Bytes, hash, heap size and the refusal below
 * the field's level follow from that declaration ({@code engine/docs/internals/apply-levels.md#a-new-field}).
 *
 * <p>Holds no state but the declarations. Not here: the layout of the bytes ({@code codec.FieldsCodec}), and the names
 * in job files ({@code model.job.Setting}).
 */
@NullMarked
package dev.steppe.model.field;

import org.jspecify.annotations.NullMarked;
