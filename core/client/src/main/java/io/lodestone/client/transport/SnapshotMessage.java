package io.lodestone.client.transport;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.SnapshotRequest;
import io.lodestone.api.etcdserverpb.SnapshotResponse;
import java.io.IOException;
import java.io.InputStream;

/**
 * A {@link SnapshotResponse}, with its piece of the database as a byte array. The piece is copied
 * only once after it has come from the network. That matters, since a database comes in tens of
 * thousands of such responses. The receiver owns the response and its array.
 */
public final class SnapshotMessage {
  /** The call {@code Maintenance.Snapshot}, with responses of this class. */
  public static final MethodDescriptor<SnapshotRequest, SnapshotMessage> METHOD =
      MaintenanceGrpc.getSnapshotMethod().toBuilder(
              MaintenanceGrpc.getSnapshotMethod().getRequestMarshaller(), new Marshalling())
          .build();

  private static final byte[] NOTHING = {};

  private final SnapshotResponse envelope;
  private final byte[] content;

  private SnapshotMessage(SnapshotResponse envelope, byte[] content) {
    this.envelope = envelope;
    this.content = content;
  }

  /** The response without its content. */
  public SnapshotResponse envelope() {
    return envelope;
  }

  public byte[] content() {
    return content;
  }

  private static SnapshotMessage read(CodedInputStream in) throws IOException {
    SnapshotResponse.Builder envelope = SnapshotResponse.newBuilder();
    byte[] content = NOTHING;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case SnapshotResponse.HEADER_FIELD_NUMBER ->
            in.readMessage(envelope.getHeaderBuilder(), ExtensionRegistryLite.getEmptyRegistry());
        case SnapshotResponse.REMAINING_BYTES_FIELD_NUMBER ->
            envelope.setRemainingBytes(in.readUInt64());
        case SnapshotResponse.BLOB_FIELD_NUMBER -> content = in.readByteArray();
        default -> in.skipField(tag);
      }
    }
    return new SnapshotMessage(envelope.build(), content);
  }

  private static final class Marshalling implements MethodDescriptor.Marshaller<SnapshotMessage> {
    @Override
    public SnapshotMessage parse(InputStream message) {
      try {
        return read(CodedInputStream.newInstance(message));
      } catch (IOException e) {
        throw Status.INTERNAL
            .withDescription("a part of the snapshot cannot be read: " + e.getMessage())
            .withCause(e)
            .asRuntimeException();
      }
    }

    @Override
    public InputStream stream(SnapshotMessage part) {
      return part.envelope.toBuilder()
          .setBlob(UnsafeByteOperations.unsafeWrap(part.content))
          .build()
          .toByteString()
          .newInput();
    }
  }
}
