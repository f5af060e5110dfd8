package io.lodestone.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lodestone.api.FailureText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Reads text files that people have saved: in UTF-8, or in UTF-16 with a byte order mark, as
 * PowerShell writes it. Refuses other encodings, because their letters could only be guessed.
 * Stateless.
 */
public final class TextFile {
  /** Stands for bytes that are not text. UTF-16 without its mark is full of it. */
  private static final String NOT_TEXT = "\0";

  private static final int MOST_CREDENTIAL_MIB = 16;

  private TextFile() {}

  /** The complete text, without a byte order mark. */
  public static String read(Path file) throws IOException {
    return checked(ascii(Files.readAllBytes(file)), file.toString());
  }

  /**
   * The text of a file in which only ASCII matters, as in PEM files. Bytes that are not text become
   * the character NUL.
   */
  public static String readAscii(Path file) throws IOException {
    return ascii(credentials(file));
  }

  /** The same for the content of a file. */
  public static String ascii(byte[] content) throws IOException {
    StringWriter text = new StringWriter();
    asciiReader(new ByteArrayInputStream(content)).transferTo(text);
    return text.toString();
  }

  /** The same for a stream. */
  public static Reader asciiReader(InputStream content) throws IOException {
    BOMInputStream in =
        BOMInputStream.builder()
            .setInputStream(content)
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
            .get();
    Charset charset = in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : UTF_8;
    return new InputStreamReader(
        in, charset.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith(NOT_TEXT));
  }

  /**
   * The first line, such as a password: without the line break, and otherwise unchanged.
   *
   * @param shown how messages name the file
   */
  public static String secret(Path file, String shown) {
    try {
      return checked(readAscii(file), shown)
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

  private static String checked(String text, String shown) {
    int wrong = text.indexOf(NOT_TEXT);
    if (wrong >= 0) {
      throw new InvalidConfigException(
          shown + " is not UTF-8 (line " + text.substring(0, wrong + 1).lines().count() + ")",
          "save it as UTF-8, or as UTF-16 with a byte order mark; 'iconv -f WINDOWS-1252 -t UTF-8'"
              + " converts a file saved on Windows");
    }
    return text;
  }
}
