package io.lodestone.restore.archive;

/**
 * The limits of unpacking one archive.
 *
 * @param layers how many formats may wrap a snapshot; {@code .tar.gz} counts two
 * @param unpackedBytes the most bytes that all layers together may deliver
 * @param reserveBytes the space that unpacking leaves free on its disk
 */
record ArchiveLimits(int layers, long unpackedBytes, long reserveBytes) {
  static final ArchiveLimits DEFAULT = new ArchiveLimits(8, 256L << 30, 64L << 20);
}
