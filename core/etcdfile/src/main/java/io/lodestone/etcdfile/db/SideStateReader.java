package io.lodestone.etcdfile.db;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lodestone.api.LeaseId;
import io.lodestone.api.authpb.Role;
import io.lodestone.api.authpb.User;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.leasepb.Lease;
import io.lodestone.etcdfile.bolt.BoltCursor;
import io.lodestone.revisions.StreamItem.AlarmState;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.MemberState;
import io.lodestone.revisions.StreamItem.RoleState;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.revisions.StreamItem.UserState;
import java.io.IOException;
import java.util.Optional;

/**
 * Reads the buckets other than {@code key}: leases, users, roles, alarms, members. Confined to one
 * thread.
 */
final class SideStateReader {
  private final EtcdDatabase database;

  SideStateReader(EtcdDatabase database) {
    this.database = database;
  }

  ItemReader<SideState> leases() throws IOException {
    return entries(EtcdBucket.LEASE);
  }

  ItemReader<SideState> auth() throws IOException {
    Optional<ByteString> enabled = database.get(EtcdBucket.AUTH, EtcdBucket.AUTH_ENABLED);
    Optional<ByteString> revision = database.get(EtcdBucket.AUTH, EtcdBucket.AUTH_REVISION);

    if (revision.isPresent() && revision.get().size() != Long.BYTES) {
      throw database.corrupt(EtcdBucket.AUTH, "has a malformed authRevision");
    }
    return ItemReader.of(auth(enabled, revision).stream().toList());
  }

  /** Decodes the two entries of the bucket {@code auth}; empty if it has neither. */
  static Optional<SideState> auth(Optional<ByteString> enabled, Optional<ByteString> revision) {
    if (enabled.isEmpty() && revision.isEmpty()) {
      return Optional.empty();
    }
    boolean on = enabled.isPresent() && !enabled.get().isEmpty() && enabled.get().byteAt(0) == 1;
    long at = revision.isPresent() ? revision.get().asReadOnlyByteBuffer().getLong() : 0;
    return Optional.of(new AuthState(on, at));
  }

  ItemReader<SideState> users() throws IOException {
    return entries(EtcdBucket.AUTH_USERS);
  }

  ItemReader<SideState> roles() throws IOException {
    return entries(EtcdBucket.AUTH_ROLES);
  }

  ItemReader<SideState> alarms() throws IOException {
    return entries(EtcdBucket.ALARM);
  }

  ItemReader<SideState> members() throws IOException {
    return entries(EtcdBucket.MEMBERS);
  }

  private ItemReader<SideState> entries(EtcdBucket bucket) throws IOException {
    Optional<BoltCursor> found = database.cursor(bucket);
    if (found.isEmpty()) {
      return Optional::empty;
    }
    BoltCursor cursor = found.get();
    return () -> cursor.next() ? Optional.of(decode(bucket, cursor)) : Optional.empty();
  }

  private SideState decode(EtcdBucket bucket, BoltCursor cursor) {
    try {
      return decode(bucket, cursor.key(), cursor.value());
    } catch (InvalidProtocolBufferException e) {
      throw cursor.corrupt(
          "holds an entry of bucket "
              + bucket.bucketName()
              + " that cannot be decoded: "
              + e.getMessage());
    }
  }

  /** Makes an item of one entry of a bucket that has an entry for each. */
  static SideState decode(EtcdBucket bucket, ByteString key, ByteString value)
      throws InvalidProtocolBufferException {
    return switch (bucket) {
      case LEASE -> {
        Lease lease = Lease.parseFrom(value);
        yield new LeaseState(new LeaseId(lease.getID()), lease.getTTL(), lease.getRemainingTTL());
      }
      case AUTH_USERS -> new UserState(User.parseFrom(value));
      case AUTH_ROLES -> new RoleState(Role.parseFrom(value));
      case ALARM -> new AlarmState(AlarmMember.parseFrom(key));
      case MEMBERS -> new MemberState(MemberJson.decode(key, value));
      case KEY, META, AUTH, MEMBERS_REMOVED, CLUSTER ->
          throw new IllegalArgumentException("bucket " + bucket + " has no such entries");
    };
  }
}
