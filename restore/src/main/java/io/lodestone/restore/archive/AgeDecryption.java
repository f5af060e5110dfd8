package io.lodestone.restore.archive;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.UnsupportedRecipientStanzaException;
import com.exceptionfactory.jagged.framework.armor.ArmoredDecodingException;
import com.exceptionfactory.jagged.framework.armor.ArmoredDecryptingChannelFactory;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.remedy.RestoreRemedy;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackReader;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.commons.io.input.ReaderInputStream;
import org.apache.commons.io.input.UnixLineEndingInputStream;

/** Decrypts age files with the X25519 identities in a file. No message shows an identity. */
final class AgeDecryption {
  private static final String IDENTITY_PREFIX = "AGE-SECRET-KEY-1";
  private static final int MAX_IDENTITY_FILE_BYTES = 1 << 20;

  private final Optional<Path> identityFile;

  /** The file is read only when something has to be decrypted. */
  AgeDecryption(Optional<Path> identityFile) {
    this.identityFile = identityFile;
  }

  /** Returns the plaintext of {@code in}. An {@link IOException} of its own means damage. */
  InputStream open(InputStream in, ArchiveFormat format, String name) throws IOException {
    Path file =
        identityFile.orElseThrow(
            () ->
                new LodestoneException(
                        name + " is encrypted with age, and no identity was given",
                        "provide the file with the private key of one of its recipients")
                    .remediedBy(RestoreRemedy.NAME_AGE_IDENTITY));
    StandardDecryptingChannelFactory factory =
        format == ArchiveFormat.ARMORED_AGE
            ? new ArmoredDecryptingChannelFactory()
            : new StandardDecryptingChannelFactory();
    try {
      return Channels.newInputStream(
          factory.newDecryptingChannel(
              new FillingChannel(format == ArchiveFormat.ARMORED_AGE ? armor(in) : in),
              identities(file)));
    } catch (UnsupportedRecipientStanzaException e) {
      throw new LodestoneException(
              "no identity in " + file + " decrypts " + name,
              "provide the private key of one of its X25519 recipients; if it uses a"
                  + " passphrase, an SSH key or a plugin, decrypt it with age first",
              e)
          .remediedBy(RestoreRemedy.NAME_AGE_IDENTITY);
    } catch (ArmoredDecodingException e) {
      throw new IOException(
          "its armor is cut off, or has blanks or other additions in its lines", e);
    } catch (GeneralSecurityException e) {
      throw new IOException("its age header is invalid", e);
    }
  }

  /** Returns the armor as age writes it: in ASCII, with line feeds, and from its first line on. */
  private static InputStream armor(InputStream saved) throws IOException {
    PushbackReader text = new PushbackReader(TextFile.asciiReader(saved));
    int first = text.read();
    while (Character.isWhitespace(first)) {
      first = text.read();
    }
    text.unread(first);
    return new UnixLineEndingInputStream(
        ReaderInputStream.builder().setReader(text).setCharset(US_ASCII).get(), false);
  }

  private static List<RecipientStanzaReader> identities(Path file) {
    List<RecipientStanzaReader> identities = new ArrayList<>();
    for (String line : read(file).lines().map(String::strip).toList()) {
      if (line.startsWith(IDENTITY_PREFIX)) {
        identities.add(identity(line, file));
      }
    }
    if (identities.isEmpty()) {
      throw new InvalidConfigException(
          file + " has no age identity",
          "provide the file that age-keygen wrote, with a line that begins with "
              + IDENTITY_PREFIX);
    }
    return identities;
  }

  private static RecipientStanzaReader identity(String line, Path file) {
    try {
      return X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(line);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      // The cause is left out, since its message may quote the key.
      throw new InvalidConfigException(
          file + " has a malformed age identity", "copy the file that age-keygen wrote again");
    }
  }

  private static String read(Path file) {
    if (file.toString().contains(IDENTITY_PREFIX)) {
      throw new InvalidConfigException(
          "an age identity was given instead of a file name",
          "save it in a file, and pass that file");
    }
    try (InputStream in = Files.newInputStream(file)) {
      return TextFile.ascii(in.readNBytes(MAX_IDENTITY_FILE_BYTES));
    } catch (IOException e) {
      throw new InvalidConfigException(
          "cannot read the age identities in " + file, TextFile.hint(e), e);
    }
  }

  /** Fills each buffer unless the stream ends, so that no header or chunk arrives in pieces. */
  private static final class FillingChannel implements ReadableByteChannel {
    private final InputStream in;
    private boolean open = true;

    FillingChannel(InputStream in) {
      this.in = in;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      if (!target.hasRemaining()) {
        return 0;
      }
      byte[] bytes = in.readNBytes(target.remaining());
      target.put(bytes);
      return bytes.length == 0 ? -1 : bytes.length;
    }

    @Override
    public boolean isOpen() {
      return open;
    }

    @Override
    public void close() {
      open = false;
    }
  }
}
