/**
 * Makes the JSON mappers of all modules: {@link io.lodestone.json.JsonMappers}. {@link
 * io.lodestone.json.RecordCodec} converts the records of a stored format without a mapper.
 */
@NullMarked
package io.lodestone.json;

import org.jspecify.annotations.NullMarked;
