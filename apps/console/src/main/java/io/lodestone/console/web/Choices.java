package io.lodestone.console.web;

import io.lodestone.console.request.Failure;
import io.lodestone.repository.deletions.AmbiguousDeletionException.Candidate;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The answer to a request that fits several deletions. */
@NullMarked
public record Choices(Failure error, List<Candidate> candidates) {}
