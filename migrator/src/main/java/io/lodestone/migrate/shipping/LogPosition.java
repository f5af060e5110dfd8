package io.lodestone.migrate.shipping;

/** An entry of a Raft log. Logs that have the same one are equal up to it. */
record LogPosition(long index, long term) {}
