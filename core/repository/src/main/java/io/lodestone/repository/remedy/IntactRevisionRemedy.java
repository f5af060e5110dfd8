package io.lodestone.repository.remedy;

import io.lodestone.api.Remedy;

/**
 * Advises to restore an earlier revision, which needs no damaged object.
 *
 * @param location the address of the repository, without secrets
 */
public record IntactRevisionRemedy(String location, String lineage, long revision)
    implements Remedy {}
