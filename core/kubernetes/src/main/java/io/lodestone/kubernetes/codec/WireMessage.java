package io.lodestone.kubernetes.codec;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;

/** Reads and builds small protobuf messages by field number, without a schema. Immutable. */
record WireMessage(UnknownFieldSet fields) {
  static final WireMessage EMPTY = new WireMessage(UnknownFieldSet.getDefaultInstance());

  static WireMessage parse(ByteString bytes) throws InvalidProtocolBufferException {
    return new WireMessage(UnknownFieldSet.parseFrom(bytes));
  }

  List<ByteString> repeated(int field) {
    return fields.getField(field).getLengthDelimitedList();
  }

  /** The last value of a field, which is the one that counts; empty if there is none. */
  ByteString bytes(int field) {
    return Iterables.getLast(repeated(field), ByteString.EMPTY);
  }

  String text(int field) {
    return bytes(field).toStringUtf8();
  }

  long number(int field) {
    return Iterables.getLast(fields.getField(field).getVarintList(), 0L);
  }

  WireMessage with(int field, ByteString value) {
    return new WireMessage(fields.toBuilder().mergeLengthDelimitedField(field, value).build());
  }

  WireMessage with(int field, String value) {
    return with(field, ByteString.copyFromUtf8(value));
  }

  WireMessage with(int field, long value) {
    UnknownFieldSet.Field varint = UnknownFieldSet.Field.newBuilder().addVarint(value).build();
    return new WireMessage(fields.toBuilder().mergeField(field, varint).build());
  }

  ByteString toByteString() {
    return fields.toByteString();
  }
}
