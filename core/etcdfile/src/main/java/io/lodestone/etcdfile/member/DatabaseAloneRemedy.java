package io.lodestone.etcdfile.member;

import io.lodestone.api.Remedy;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * Advises to read a member's database as a snapshot file without a hash, and so without its log.
 */
@NullMarked
public record DatabaseAloneRemedy(Path database) implements Remedy {}
