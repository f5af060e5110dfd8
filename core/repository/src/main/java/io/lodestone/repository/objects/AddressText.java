package io.lodestone.repository.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.RedactedAddresses;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The parts of {@code scheme://authority/path?options}. It is not parsed by {@link URI}, since that
 * refuses blanks, which names of folders may have. Immutable.
 */
@NullMarked
public final class AddressText {
  /**
   * The name of an object in S3 has at most 1,024 bytes, and the part after the prefix up to 200.
   */
  private static final int MAX_PREFIX_BYTES = 800;

  private static final Pattern ENDPOINT =
      Pattern.compile("([A-Za-z0-9._-]+|\\[[0-9a-fA-F:.]+])(:[0-9]{1,5})?");

  private final String text;
  private final String hint;
  private final String authority;
  private final String path;
  private final String options;

  /**
   * @param hint says how to write an address of this kind, for every error
   */
  public AddressText(String text, String hint) {
    this.text = text;
    this.hint = hint;
    if (text.contains("#")) {
      throw invalid("it has a '#', which ends an address; write %23 if a name has one");
    }
    String behindScheme = text.strip().substring(text.strip().indexOf("://") + 3);
    int question = behindScheme.indexOf('?');
    String place = question < 0 ? behindScheme : behindScheme.substring(0, question);
    int slash = place.indexOf('/');
    this.authority = slash < 0 ? place : place.substring(0, slash);
    this.path = slash < 0 ? "" : decoded(place.substring(slash));
    this.options = question < 0 ? "" : behindScheme.substring(question + 1);
  }

  public String authority() {
    return authority;
  }

  /** The decoded path: empty, or beginning with a slash. */
  public String path() {
    return path;
  }

  /** Parses the options, and refuses any that is not {@code known}. */
  public AddressOptions options(Set<String> known) {
    return AddressOptions.parse(options, known, this::decoded);
  }

  /** Parses the URL of a server that this address names. */
  public URI endpoint(String value) {
    try {
      URI endpoint = new URI(value);
      String scheme = String.valueOf(endpoint.getScheme()).toLowerCase(Locale.ROOT);
      if (scheme.matches("https?")
          && ENDPOINT.matcher(String.valueOf(endpoint.getRawAuthority())).matches()) {
        return URI.create(scheme + ":" + endpoint.getRawSchemeSpecificPart());
      }
    } catch (URISyntaxException e) {
      throw invalid("its endpoint must look like https://host:port");
    }
    throw invalid("its endpoint must look like https://host:port");
  }

  /** Accepts all names of folders, except those that clients or servers would read differently. */
  public String prefix(String folders) {
    String trimmed = folders.replaceAll("^/+|/+$", "");
    if (trimmed.isEmpty()) {
      return "";
    }
    for (String folder : trimmed.split("/", -1)) {
      if (folder.isEmpty() || folder.equals(".") || folder.equals("..")) {
        throw invalid("a folder in it is called '" + folder + "'");
      }
    }
    if (trimmed.codePoints().anyMatch(Character::isISOControl)) {
      throw invalid("it has a control character");
    }
    if (trimmed.getBytes(UTF_8).length > MAX_PREFIX_BYTES) {
      throw invalid("it is too long");
    }
    return trimmed + "/";
  }

  /** Returns a prefix as it has to be written in an address. */
  public static String written(String prefix) {
    return prefix.replace("%", "%25").replace("#", "%23").replace("?", "%3F");
  }

  /** The failure to throw for a mistake in this address. It shows no secret. */
  public LodestoneException invalid(String reason) {
    return new LodestoneException(
        "invalid repository address " + RedactedAddresses.address(text) + ": " + reason, hint);
  }

  /** Decodes {@code %2F} and the like; a plus sign stays a plus sign. */
  private String decoded(String part) {
    try {
      return URLDecoder.decode(part.replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException e) {
      throw invalid("it has a '%' that does not start an escape; write %25 if a name has one");
    }
  }
}
