package io.lodestone.repository.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.RedactedAddresses;
import java.net.URLDecoder;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The address of one object in a bucket, as the address of its folder and its name there.
 * Immutable.
 *
 * @param folder an address that {@link ObjectStores#open} takes, with all options
 * @param name the object's name in that store
 */
@NullMarked
public record ObjectAddress(String folder, String name) {
  public ObjectAddress {
    if (!ObjectNames.isLegal(name)) {
      throw new LodestoneException(
          "cannot read an object with the name '" + KeyText.visible(name) + "'",
          "names may have letters, digits and . _ - : + only; rename it, or download it");
    }
  }

  /** Parses {@code s3://bucket/folder/name?options}, or the same with {@code minio://host:port}. */
  public static ObjectAddress parse(String address) {
    return find(address)
        .orElseThrow(
            () ->
                new LodestoneException(
                    RedactedAddresses.address(address) + " is not the address of a readable object",
                    "end the path with the object's name, which may have letters, digits and"
                        + " . _ - : + only"));
  }

  /** Like {@link #parse}; empty if the address can only be that of a bucket or a folder. */
  public static Optional<ObjectAddress> find(String address) {
    String text = address.strip();
    String prefix = prefix(text);
    String place = withoutOptions(text);
    int slash = place.lastIndexOf('/');
    if (prefix.isEmpty() || place.endsWith("/")) {
      return Optional.empty();
    }
    String name = URLDecoder.decode(place.substring(slash + 1).replace("+", "%2B"), UTF_8);
    String folder = place.substring(0, slash) + text.substring(place.length());
    return Optional.of(name)
        .filter(ObjectNames::isLegal)
        .map(legal -> new ObjectAddress(folder, legal));
  }

  private static String prefix(String address) {
    return StorageBackends.parse(address).map(StoreAddress::prefix).orElse("");
  }

  private static String withoutOptions(String address) {
    int question = address.indexOf('?');
    return question < 0 ? address : address.substring(0, question);
  }

  /** Returns the address without its options. */
  @Override
  public String toString() {
    return withoutOptions(folder).replaceFirst("/+$", "") + "/" + name;
  }
}
