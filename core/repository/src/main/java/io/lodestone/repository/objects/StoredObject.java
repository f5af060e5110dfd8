package io.lodestone.repository.objects;

/** The name and the size of an object, as a listing returns them. Immutable. */
public record StoredObject(String name, long sizeBytes) {}
