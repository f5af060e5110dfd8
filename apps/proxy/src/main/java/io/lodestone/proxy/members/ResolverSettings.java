package io.lodestone.proxy.members;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.Member;
import java.util.Optional;

/**
 * Where proxies register: {@code --resolver-prefix} and {@code --resolver-ttl}. Immutable.
 *
 * <p>The key of a proxy is {@code PREFIX/ADDRESS}, and its value is that of etcd's package {@code
 * naming/endpoints}: {@code {"Op":0,"Addr":"ADDRESS","Metadata":"{\"name\":\"HOST\"}"}}.
 */
public record ResolverSettings(String prefix, long ttlSeconds) {
  ByteString folder() {
    return ByteString.copyFromUtf8(prefix + "/");
  }

  ByteString key(Member proxy) {
    return folder().concat(proxy.getClientURLsBytes(0));
  }

  static ByteString encode(Member proxy) {
    JsonObject metadata = new JsonObject();
    metadata.addProperty("name", proxy.getName());
    JsonObject update = new JsonObject();
    update.addProperty("Op", 0);
    update.addProperty("Addr", proxy.getClientURLs(0));
    update.addProperty("Metadata", metadata.toString());
    return ByteString.copyFromUtf8(update.toString());
  }

  /** Empty if the value is no registration of a proxy. */
  static Optional<Member> decode(ByteString value) {
    Optional<JsonObject> update = object(value.toStringUtf8());
    String name =
        update
            .flatMap(json -> text(json, "Metadata"))
            .flatMap(ResolverSettings::object)
            .flatMap(json -> text(json, "name"))
            .orElse("");
    return update
        .flatMap(json -> text(json, "Addr"))
        .map(address -> Member.newBuilder().setName(name).addClientURLs(address).build());
  }

  private static Optional<JsonObject> object(String json) {
    try {
      return JsonParser.parseString(json) instanceof JsonObject object
          ? Optional.of(object)
          : Optional.empty();
    } catch (JsonParseException e) {
      return Optional.empty(); // anybody may write below the prefix
    }
  }

  private static Optional<String> text(JsonObject json, String field) {
    return json.get(field) instanceof JsonPrimitive value
        ? Optional.of(value.getAsString())
        : Optional.empty();
  }
}
