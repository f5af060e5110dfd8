package io.lodestone.repository.objects;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Forwards all calls to another object store. Subclasses override what they do differently.
 * Thread-safe.
 */
public abstract class ForwardingStore implements ObjectStore {
  private final ObjectStore store;

  /**
   * @param store closed with this one
   */
  protected ForwardingStore(ObjectStore store) {
    this.store = store;
  }

  final ObjectStore delegate() {
    return store;
  }

  @Override
  public String location() {
    return store.location();
  }

  @Override
  public boolean create(String name, ByteString bytes) throws IOException {
    return store.create(name, bytes);
  }

  @Override
  public void overwrite(String name, ByteString bytes) throws IOException {
    store.overwrite(name, bytes);
  }

  @Override
  public InputStream read(String name, long offset, long length) throws IOException {
    return store.read(name, offset, length);
  }

  @Override
  public OptionalLong size(String name) throws IOException {
    return store.size(name);
  }

  @Override
  public Iterator<StoredObject> list(String prefix, String startAfter) throws IOException {
    return store.list(prefix, startAfter);
  }

  @Override
  public FolderListing listFolder(String folder) throws IOException {
    return store.listFolder(folder);
  }

  @Override
  public void delete(String name) throws IOException {
    store.delete(name);
  }

  @Override
  public boolean usesBallots() {
    return store.usesBallots();
  }

  @Override
  public Optional<TaggedObject> readTagged(String name) throws IOException {
    return store.readTagged(name);
  }

  @Override
  public boolean replaceIfUnchanged(String name, TaggedObject object) throws IOException {
    return store.replaceIfUnchanged(name, object);
  }

  @Override
  public Optional<BucketProtection> protection() throws IOException {
    return store.protection();
  }

  @Override
  public Optional<BucketReport> checkBucket() throws IOException {
    return store.checkBucket();
  }

  @Override
  public void close() {
    store.close();
  }
}
