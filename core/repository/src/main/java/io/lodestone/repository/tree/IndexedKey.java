package io.lodestone.repository.tree;

import com.google.protobuf.ByteString;

/** A key as a backup's index has it at one revision: with its value's size, but not its value. */
public record IndexedKey(ByteString key, long modRevision, int valueBytes) {}
