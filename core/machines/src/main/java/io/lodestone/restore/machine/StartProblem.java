package io.lodestone.restore.machine;

/** Why a member would not start as it should after a recovery, and what to do. Immutable. */
public record StartProblem(String text, String hint) {}
