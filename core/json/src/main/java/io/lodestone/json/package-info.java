/** Makes the JSON mappers of all modules: {@link io.lodestone.json.JsonMappers}. */
@NullMarked
package io.lodestone.json;

import org.jspecify.annotations.NullMarked;
