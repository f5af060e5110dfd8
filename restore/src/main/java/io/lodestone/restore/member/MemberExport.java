package io.lodestone.restore.member;

import io.lodestone.restore.RecordedMembers;
import java.time.Instant;

/** A snapshot of the member's own data. */
public record MemberExport(long revision, Instant stateAt, RecordedMembers recorded) {}
