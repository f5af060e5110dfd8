package io.lodestone.restore.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import com.google.common.primitives.Bytes;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.api.UnsupportedFormatException;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Archives that the real programs have made, whole and damaged, and the limits of unpacking. */
final class SnapshotArchiveTest {
  @TempDir Path folder;
  private byte[] snapshot;

  @BeforeEach
  void readSnapshot() throws IOException {
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(fixture("kops.gz")))) {
      snapshot = in.readAllBytes();
    }
    Files.write(folder.resolve("identity.txt"), fixture("identity.txt"));
    Files.createDirectory(scratch());
  }

  static List<String> fixtures() {
    return List.of(
        "k3s.zip",
        "piped.zip",
        "kops.gz",
        "k0s.tar.gz",
        "talos.snap.zst.age",
        "armored.age",
        "snapshot.bz2");
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void eachFormatIsKnownByItsContent(String name) throws IOException {
    try (UnpackedSnapshot unpacked = archive(fixture(name)).unpack()) {
      assertThat(unpacked.file()).hasBinaryContent(snapshot).startsWith(scratch());
      assertThat(Files.getPosixFilePermissions(unpacked.file()))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
    assertThat(scratch()).isEmptyDirectory();
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void damageIsReportedUnlessTheSnapshotIsIntact(String name) throws IOException {
    byte[] whole = fixture(name);
    Random random = new Random(name.hashCode());
    for (int round = 0; round < 120; round++) {
      int at = random.nextInt(whole.length - 40) + 40;
      byte[] damaged = Arrays.copyOf(whole, round % 3 == 0 ? at : whole.length);
      if (round % 3 != 0) {
        damaged[at] = (byte) (damaged[at] ^ (1 + random.nextInt(255)));
      }
      try (UnpackedSnapshot unpacked = archive(damaged).unpack()) {
        assertThat(unpacked.file()).as("round %d", round).hasBinaryContent(snapshot);
      } catch (CorruptDataException | TruncatedDataException | UnsupportedFormatException e) {
        assertThat(e.hint()).isNotEmpty();
      } catch (LodestoneException e) {
        // A damaged recipient looks like that of another key.
        assertThat(e).as("round %d", round).hasMessageContaining("no identity in");
      }
      assertThat(scratch()).isEmptyDirectory();
    }
  }

  @Test
  void aFileThatIsNoArchiveIsReturnedAsItIsAndStays() throws IOException {
    for (byte[] content : List.of(snapshot, new byte[9000], new byte[0])) {
      try (UnpackedSnapshot unpacked = archive(content).unpack()) {
        assertThat(unpacked.file()).isEqualTo(folder.resolve("input"));
      }
      assertThat(folder.resolve("input")).hasBinaryContent(content);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void armorAndIdentityMayHaveBeenSavedOnWindows(Charset charset) throws IOException {
    String key = new String(fixture("identity.txt"), UTF_8).replaceAll("(?m)^#.*\n", "");
    Files.writeString(
        folder.resolve("identity.txt"), "\uFEFF" + key.replace("\n", "\r\n"), charset);
    String armor = "\uFEFF\n" + new String(fixture("armored.age"), UTF_8) + "\n\n";
    try (UnpackedSnapshot unpacked =
        archive(armor.replace("\n", "\r\n").getBytes(charset)).unpack()) {
      assertThat(unpacked.file()).hasBinaryContent(snapshot);
    }
  }

  @Test
  void namesBlanksInArmor() throws IOException {
    byte[] armor = new String(fixture("armored.age"), UTF_8).replace("\n", " \n").getBytes(UTF_8);

    assertThatThrownBy(archive(armor)::unpack).hasMessageContaining("has blanks");
  }

  @Test
  void linesOfAnIdentityMayEndWithCarriageReturnsAlone() throws IOException {
    Files.writeString(
        folder.resolve("identity.txt"),
        new String(fixture("identity.txt"), UTF_8).replace('\n', '\r'));
    try (UnpackedSnapshot unpacked = archive(fixture("armored.age")).unpack()) {
      assertThat(unpacked.file()).hasBinaryContent(snapshot);
    }
  }

  @Test
  void gzipMayHaveSeveralMembersAndZerosButNothingElseAtItsEnd() throws IOException {
    byte[] members =
        Bytes.concat(
            gzip(Arrays.copyOf(snapshot, 5000)),
            gzip(Arrays.copyOfRange(snapshot, 5000, snapshot.length)),
            new byte[10_240]);
    try (UnpackedSnapshot unpacked = archive(members).unpack()) {
      assertThat(unpacked.file()).hasBinaryContent(snapshot);
    }
    assertThatThrownBy(archive(Bytes.concat(members, new byte[] {1, 2, 3}))::unpack)
        .isInstanceOf(CorruptDataException.class);
  }

  @Test
  void zerosBetweenMembersOfGzipAreDamage() throws IOException {
    byte[] holed = Bytes.concat(gzip(snapshot), new byte[4096], gzip(new byte[32]));
    assertThatThrownBy(archive(holed)::unpack)
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining("zeros");
  }

  @Test
  void whatIsWholeButCannotBeReadIsNotCalledDamaged() throws IOException {
    for (byte[] xz : List.of(fixture("snapshot.xz"), zip(fixture("snapshot.xz"), "snapshot.xz"))) {
      assertThatThrownBy(archive(xz)::unpack)
          .isInstanceOf(UnsupportedFormatException.class)
          .hasMessageContaining("packed with xz");
    }
    assertThatThrownBy(archive(fixture("long.zst"))::unpack)
        .isInstanceOf(UnsupportedFormatException.class)
        .hasMessageContaining("window");
  }

  @Test
  void aServersErrorInPlaceOfTheDownloadIsNoSnapshot() throws IOException {
    byte[] page = "<Error><Code>AccessDenied</Code></Error>".getBytes(UTF_8);
    assertThatThrownBy(archive(page)::unpack).hasMessageEndingWith("contains no etcd snapshot");
  }

  /** The beginning of what zstd has made of a snapshot with random values. */
  @Test
  void aDatabasesMagicNumberInCompressedBytesDoesNotCount() throws IOException {
    byte[] head = HexFormat.of().parseHex("28b52ffd0448b4240d1c331a00000400edda0ced02000000");
    assertThat(ArchiveFormat.of(new BufferedInputStream(new ByteArrayInputStream(head))))
        .isEqualTo(ArchiveFormat.ZSTD);
  }

  @Test
  void anEntrysNameIsNeverAPath() throws IOException {
    try (UnpackedSnapshot unpacked = archive(zip(snapshot, "../../outside.db")).unpack()) {
      assertThat(unpacked.file()).hasFileName("snapshot.db").startsWith(scratch());
      assertThat(folder.resolve("outside.db")).doesNotExist();
    }
  }

  @Test
  void severalSnapshotsAreNamed() throws IOException {
    assertThatThrownBy(archive(gzip(zip(snapshot, "main.db", "events.db")))::unpack)
        .hasMessageEndingWith("contains several snapshots: main.db, events.db");
    assertThat(scratch()).isEmptyDirectory();
  }

  @Test
  void anArchiveWithoutASnapshotIsDamage() throws IOException {
    assertThatThrownBy(archive(zip(new byte[5000], "notes"))::unpack)
        .isInstanceOf(CorruptDataException.class)
        .hasMessageEndingWith("contains no etcd snapshot");
  }

  @Test
  void eachLimitEndsTheUnpacking() throws IOException {
    SnapshotArchive twice = archive(gzip(gzip(snapshot)));
    twice.withLimits(new ArchiveLimits(2, 1 << 20, 0)).unpack().close();
    assertThatThrownBy(twice.withLimits(new ArchiveLimits(1, 1 << 20, 0))::unpack)
        .hasMessageContaining("nested archives");
    assertThatThrownBy(twice.withLimits(new ArchiveLimits(2, 10_000, 0))::unpack)
        .hasMessageContaining("unpacks to more than");
    assertThatThrownBy(twice.withLimits(new ArchiveLimits(2, 1 << 20, Long.MAX_VALUE))::unpack)
        .hasMessageContaining("no space to unpack");
    assertThat(scratch()).isEmptyDirectory();
  }

  @Test
  void ageNeedsTheRightIdentityAndNoMessageShowsOne() throws Exception {
    SnapshotArchive encrypted = archive(fixture("talos.snap.zst.age"));
    assertThatThrownBy(SnapshotArchive.at(folder.resolve("input"))::unpack)
        .hasMessageContaining("no identity was given");
    String other = new X25519KeyPairGenerator().generateKeyPair().getPrivate().toString();
    Path file = Files.writeString(folder.resolve("other.txt"), other + "\n");
    assertThatThrownBy(encrypted.withAgeIdentity(file)::unpack)
        .hasMessageContaining("no identity in");
    Files.write(file, fixture("identity.txt"), StandardOpenOption.APPEND);
    encrypted.withAgeIdentity(file).unpack().close();
    Files.writeString(file, other.substring(0, 50));
    assertThatThrownBy(encrypted.withAgeIdentity(file)::unpack)
        .hasMessageContaining("malformed")
        .hasNoCause();
    assertThatThrownBy(encrypted.withAgeIdentity(Path.of(other))::unpack)
        .hasMessageNotContaining(other)
        .hasNoCause();
  }

  @Test
  void ageThatIsCutBetweenTwoChunksIsDamage() throws Exception {
    KeyPair keys = new X25519KeyPairGenerator().generateKeyPair();
    Files.writeString(folder.resolve("identity.txt"), keys.getPrivate().toString());
    byte[] padded = Arrays.copyOf(snapshot, 2 * 65_536 + 100);
    ByteArrayOutputStream encrypted = new ByteArrayOutputStream();
    try (OutputStream out =
        Channels.newOutputStream(
            new StandardEncryptingChannelFactory()
                .newEncryptingChannel(
                    Channels.newChannel(encrypted),
                    List.of(
                        X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(
                            keys.getPublic().toString()))))) {
      out.write(padded);
    }
    try (UnpackedSnapshot unpacked = archive(encrypted.toByteArray()).unpack()) {
      assertThat(unpacked.file()).hasBinaryContent(padded);
    }
    byte[] cut = Arrays.copyOf(encrypted.toByteArray(), encrypted.size() - 100 - 16);
    assertThatThrownBy(archive(cut)::unpack).isInstanceOf(CorruptDataException.class);
  }

  @Test
  void theTimeIsThatOfTheNameThenOfTheEntryThenOfTheFile() throws IOException {
    Path named = Files.write(folder.resolve("etcd-snapshot-n1-1793534400.zip"), fixture("k3s.zip"));
    assertThat(timeOf(SnapshotArchive.at(named)))
        .isEqualTo(
            new SnapshotTime(Instant.parse("2026-11-01T12:00:00Z"), SnapshotTime.Basis.NAME));
    assertThat(timeOf(archive(fixture("k0s.tar.gz"))))
        .isEqualTo(
            new SnapshotTime(Instant.parse("2026-03-02T06:00:00Z"), SnapshotTime.Basis.ENTRY));
    assertThat(timeOf(archive(fixture("kops.gz"))).basis()).isEqualTo(SnapshotTime.Basis.FILE);
  }

  @ParameterizedTest
  @CsvSource({
    "on-demand-node-1-1793534400, 2026-11-01T12:00:00Z",
    "prod-2026-11-01T12:00:00Z.snap.zst.age, 2026-11-01T12:00:00Z",
    "prod-2026-11-01T13:00:00+01:00.snap, 2026-11-01T12:00:00Z",
    "main/2026-11-01T12:00:00Z-000001/etcd.backup.gz, 2026-11-01T12:00:00Z",
    "k0s_backup_2026-11-01T12_00_00_000Z.tar.gz, 2026-11-01T12:00:00Z",
    "snapshot_2026-11-01_120000.db, 2026-11-01T12:00:00Z",
    "etcd-20261101120000.db, 2026-11-01T12:00:00Z",
    "etcd-2026-13-01_120000.db,",
    "2026-11-01T12:00:00Z/old/etcd.db,",
    "etcd-2026-11-01.db,"
  })
  void timesAreReadFromTheNamesOfDistributions(String path, Instant expected) {
    assertThat(SnapshotTimes.inPath(path)).isEqualTo(Optional.ofNullable(expected));
  }

  private static SnapshotTime timeOf(SnapshotArchive archive) throws IOException {
    try (UnpackedSnapshot unpacked = archive.unpack()) {
      return unpacked.time();
    }
  }

  private SnapshotArchive archive(byte[] content) throws IOException {
    return SnapshotArchive.at(Files.write(folder.resolve("input"), content).toString())
        .withAgeIdentity(folder.resolve("identity.txt"))
        .unpackingIn(scratch());
  }

  private Path scratch() {
    return folder.resolve("scratch");
  }

  static byte[] fixture(String name) throws IOException {
    try (InputStream in = SnapshotArchiveTest.class.getResourceAsStream(name)) {
      return in.readAllBytes();
    }
  }

  static byte[] gzip(byte[] content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(content);
    }
    return bytes.toByteArray();
  }

  static byte[] zip(byte[] content, String... names) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      for (String name : names) {
        out.putNextEntry(new ZipEntry(name));
        out.write(content);
      }
    }
    return bytes.toByteArray();
  }
}
