package io.lodestone.repository.objects.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.OnEveryS3Server;
import io.lodestone.repository.objects.SharedS3Server.Running;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Folders in buckets are called as people call folders, and both clients find them. */
@OnEveryS3Server
final class FolderNamesTest {
  private static final ByteString SOME = ByteString.copyFromUtf8("some bytes");

  private final Running running;

  FolderNamesTest(Running running) {
    this.running = running;
  }

  private ObjectStore open(String kind, String folder) {
    String bucket = running.server().bucket();
    String endpoint = running.server().endpoint();
    String address =
        kind.equals("s3")
            ? "s3://" + bucket + "/" + folder + "?endpoint=" + endpoint
            : endpoint.replace("http:", "minio:") + "/" + bucket + "/" + folder + "?tls=false";
    return ObjectStores.open(
        address,
        new ObjectStoreCredentials(running.server().accessKey(), running.server().secretKey()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "env=prod",
        "a+b",
        "x:y",
        "etcd backups",
        "gärten/日本",
        "it's (new), really; [1] & ~me@home $5 *!",
        "%231 100%25 why%3F"
      })
  void whatOneClientWritesTheOtherFinds(String name) throws Exception {
    String folder = UUID.randomUUID() + " " + name;
    try (ObjectStore s3 = open("s3", folder);
        ObjectStore minio = open("minio", folder)) {
      assertThat(s3.create("log/1", SOME)).isTrue();
      assertThat(minio.create("log/1", SOME)).isFalse();
      assertThat(minio.create("log/2", SOME)).isTrue();
      s3.overwrite("log/2", SOME);
      for (ObjectStore store : List.of(s3, minio)) {
        assertThat(names(store, "")).containsExactly("log/1", "log/2");
        assertThat(names(store, "log/1")).containsExactly("log/2");
        assertThat(store.size("log/2")).hasValue(SOME.size());
        try (InputStream in = store.read("log/2", 0, SOME.size())) {
          assertThat(ByteString.readFrom(in)).isEqualTo(SOME);
        }
        assertThat(store.location()).as("can be typed back").contains(folder + "/");
      }
      minio.delete("log/1");
      s3.delete("log/2");
      assertThat(names(s3, "")).isEmpty();
    }
  }

  private static List<String> names(ObjectStore store, String startAfter) throws Exception {
    List<String> names = new ArrayList<>();
    store.list("log/", startAfter).forEachRemaining(object -> names.add(object.name()));
    return names;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "s3:/backups/prod|did you mean s3://backups/prod",
        "s3:backups/prod|use a path",
        "s3//backups/prod|did you mean s3://backups/prod",
        "S3://backups/prod|did you mean s3://backups/prod",
        "s3a://backups/prod|did you mean s3://backups/prod",
        "minio:/h:9000/backups|did you mean minio://h:9000/backups",
        "http://h/backups|use a path",
        "s3:key:secret@backups|use a path",
      })
  void aMistypedAddressIsNoFolder(String address, String hint) {
    assertThatThrownBy(() -> ObjectStores.check(address))
        .isInstanceOfSatisfying(LodestoneException.class, e -> assertThat(e.hint()).contains(hint))
        .message()
        .doesNotContain("secret");
  }

  @Test
  void whatClientsReadDifferentlyIsRefusedInASentence() {
    refuses("s3://b/prod#1?endpoint=http://h", "'#'", "%23");
    refuses("minio://h:9000/b/prod#1", "'#'", "%23");
    refuses("s3://b/100%", "'%'", "%25");
    refuses("s3://b/a//b", "a folder in it is called ''");
    refuses("s3://b/../other", "a folder in it is called '..'");
    refuses("s3://b/a\tb", "a control character");
    refuses("s3://b/" + "x".repeat(900), "too long");
  }

  @Test
  void optionsAreReadAsEverywhere() {
    BucketAddress s3 =
        BucketAddress.ofS3(
            "s3://b?region= eu-west-1 &endpoint=HTTPS://h:1&path-style=no&dialect=COS");
    assertThat(s3.region()).hasValue("eu-west-1");
    assertThat(s3.pathStyle()).isFalse();
    assertThat(s3.dialect()).isEqualTo(S3Dialect.COS);
    assertThat(BucketAddress.ofS3("s3://b?path-style&").pathStyle()).isTrue();
    assertThat(BucketAddress.ofMinio("minio://h:1/b?tls=off").endpoint())
        .hasToString("Optional[http://h:1]");
    refuses("minio://h:1/b?tls=maybe", "option tls", "neither true nor false");
    refuses("s3://b?region", "option region", "no value");
    refuses("s3://b?region=", "option region", "no value");
    refuses("s3://b?region=a&region=b", "option region", "twice");
    refuses("s3://b?cacert=%00", "is not a valid path");
  }

  private static void refuses(String address, String... words) {
    assertThatThrownBy(() -> ObjectStores.check(address))
        .isInstanceOf(LodestoneException.class)
        .message()
        .contains(words);
  }
}
