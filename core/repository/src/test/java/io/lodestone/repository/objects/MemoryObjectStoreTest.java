package io.lodestone.repository.objects;

final class MemoryObjectStoreTest extends ObjectStoreContract {
  @Override
  protected ObjectStore openStore() {
    return new MemoryObjectStore();
  }
}
