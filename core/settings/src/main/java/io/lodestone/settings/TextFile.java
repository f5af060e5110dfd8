package io.lodestone.settings;

import io.lodestone.api.FailureText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads text files that people have saved. Accepts UTF-8, and UTF-16 as PowerShell writes it, with
 * or without a byte order mark. Refuses other encodings, because their letters could only be
 * guessed. Stateless.
 */
public final class TextFile {
  private static final char BYTE_ORDER_MARK = '\uFEFF';
  private static final int MOST_CREDENTIAL_MIB = 16;

  private TextFile() {}

  /** The complete text, without a byte order mark. */
  public static String read(Path file) throws IOException {
    return decode(Files.readAllBytes(file), file.toString());
  }

  /**
   * The text of a file in which only ASCII matters, as in PEM files. The rest may be in any
   * encoding.
   */
  public static String readAscii(Path file) throws IOException {
    byte[] bytes = credentials(file);
    Charset charset = charset(bytes);
    return new String(
        bytes, charset.equals(StandardCharsets.UTF_8) ? StandardCharsets.ISO_8859_1 : charset);
  }

  /**
   * The first line, such as a password: without the line break, and otherwise unchanged.
   *
   * @param shown how messages name the file
   */
  public static String secret(Path file, String shown) {
    try {
      return decode(credentials(file), shown)
          .lines()
          .findFirst()
          .filter(line -> !line.isEmpty())
          .orElseThrow(
              () ->
                  new InvalidConfigException(
                      shown + " is empty", "put the secret on its first line"));
    } catch (IOException e) {
      throw new InvalidConfigException(
          "cannot read " + shown + ": " + reason(e),
          "use the full path of a file that contains the secret, and check its permissions");
    }
  }

  /** Refuses a file that is too large for certificates or secrets, such as a mistaken snapshot. */
  private static byte[] credentials(Path file) throws IOException {
    int most = MOST_CREDENTIAL_MIB << 20;
    if (Files.size(file) <= most) {
      // Pipes and devices have no size.
      try (InputStream in = Files.newInputStream(file)) {
        byte[] bytes = in.readNBytes(most);
        if (in.read() < 0) {
          return bytes;
        }
      }
    }
    throw new IOException("it is larger than " + MOST_CREDENTIAL_MIB + " MiB");
  }

  /** Why a file cannot be read, in words for people. */
  public static String reason(IOException failure) {
    return failure instanceof FileSystemException file
        ? FailureText.problemOf(file)
        : FailureText.reason(failure);
  }

  /** What to do about a file that cannot be read. */
  public static String hint(IOException failure) {
    return failure instanceof AccessDeniedException
        ? "run this with sudo, or as the file's owner"
        : "check the path and its permissions";
  }

  private static String decode(byte[] bytes, String shown) {
    Charset charset = charset(bytes);
    try {
      String text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      return text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text;
    } catch (CharacterCodingException e) {
      throw new InvalidConfigException(
          shown
              + " is not "
              + charset
              + (charset.equals(StandardCharsets.UTF_8) ? line(bytes) : ""),
          "save it as UTF-8; 'iconv -f WINDOWS-1252 -t UTF-8' converts a file saved on Windows",
          e);
    }
  }

  /**
   * Detects the encoding. ASCII in UTF-16 has a zero in every other byte, which text in UTF-8 never
   * has.
   */
  private static Charset charset(byte[] bytes) {
    if (bytes.length < 2) {
      return StandardCharsets.UTF_8;
    }
    int first = bytes[0] & 0xff;
    int second = bytes[1] & 0xff;
    if ((first == 0xff && second == 0xfe) || (first != 0 && second == 0)) {
      return StandardCharsets.UTF_16LE;
    }
    return (first == 0xfe && second == 0xff) || (first == 0 && second != 0)
        ? StandardCharsets.UTF_16BE
        : StandardCharsets.UTF_8;
  }

  /** The line of the first byte that is not valid UTF-8. */
  private static String line(byte[] bytes) {
    ByteBuffer rest = ByteBuffer.wrap(bytes);
    var unused =
        StandardCharsets.UTF_8
            .newDecoder()
            .decode(rest, java.nio.CharBuffer.allocate(bytes.length), true);
    int line = 1;
    for (int i = 0; i < rest.position(); i++) {
      line += bytes[i] == '\n' ? 1 : 0;
    }
    return " (line " + line + ")";
  }
}
