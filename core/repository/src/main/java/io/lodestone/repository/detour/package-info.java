/** Plans a restore, and finds a way around damaged objects. Start with {@link DetourFinder}. */
package io.lodestone.repository.detour;
