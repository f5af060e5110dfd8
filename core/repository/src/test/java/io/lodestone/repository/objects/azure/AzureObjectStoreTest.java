package io.lodestone.repository.objects.azure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreContract;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.testkit.AzuriteServer;
import io.lodestone.tls.ReloadingSecret;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Runs against Azurite, Microsoft's emulator. */
@Tag("slow")
@EnabledIf("io.lodestone.testkit.AzuriteServer#isInstalled")
final class AzureObjectStoreTest extends ObjectStoreContract {
  private static final ByteString SOME = ByteString.copyFromUtf8("some");
  private static final String KEY = AzuriteServer.KEYS.get(0);
  private static final String WRONG_KEY = "d3Jvbmcga2V5";
  private static AzuriteServer server;

  private final String address = server.address("a földer+%25/" + UUID.randomUUID());

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    server = AzuriteServer.start(directory);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Override
  protected ObjectStore openStore() {
    return byVariables(
        address, Map.of("AZURE_STORAGE_ACCOUNT", AzuriteServer.ACCOUNT, "AZURE_STORAGE_KEY", KEY));
  }

  @Test
  void passesBucketCheck() throws Exception {
    try (ObjectStore store =
        ObjectStores.open(
            server.address("checked"),
            new ObjectStoreCredentials(AzuriteServer.ACCOUNT, AzuriteServer.KEYS.get(0)))) {
      assertThat(store.checkBucket().orElseThrow().faults()).isEmpty();
    }
  }

  @Test
  void aSignatureAllowsWhatItNames() throws Exception {
    ObjectStore writer = open(address, "?" + AzuriteServer.signature("rcwdl"));
    assertThat(writer.create("a", SOME)).isTrue();
    assertThat(writer.create("a", SOME)).isFalse();
    ObjectStore reader = open(address, AzuriteServer.signature("rl"));
    assertThat(ByteString.readFrom(reader.read("a", 0, 10))).isEqualTo(SOME);
    assertThat(reader.list("", "")).toIterable().containsExactly(new StoredObject("a", 4));
    isRefused(() -> reader.delete("a"), "permissions rcwdl", "sig=");
  }

  @Test
  void aConnectionStringNamesAccountEndpointAndKey() throws Exception {
    String text =
        "AccountName="
            + AzuriteServer.ACCOUNT
            + ";AccountKey="
            + KEY
            + ";BlobEndpoint="
            + server.endpoint()
            + ";";
    ObjectStore store =
        byVariables(
            address.replaceFirst("\\?.*", ""), Map.of("AZURE_STORAGE_CONNECTION_STRING", text));
    store.create("a", SOME);
    assertThat(open(store.location(), KEY).size("a")).hasValue(SOME.size());
  }

  @Test
  void aKeyInAFileIsReadAgain(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("key"), WRONG_KEY);
    ObjectStore store =
        ObjectStores.open(
            address,
            new ObjectStoreCredentials(
                ReloadingSecret.fixed(AzuriteServer.ACCOUNT),
                ReloadingSecret.inFile(file),
                Optional.empty()));
    isRefused(() -> store.size("a"), "check the account", WRONG_KEY);
    Files.writeString(file, AzuriteServer.KEYS.get(1));
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreException(RefusedStoreException.class)
        .until(() -> store.create("a", SOME));
  }

  @Test
  void aMissingContainerIsNotAMissingObject() {
    ObjectStore store = open(address.replace("//backups/", "//no-such/"), KEY);
    isRefused(() -> store.read("a", 0, 1), "create the container", KEY);
    isRefused(() -> store.size("a"), "create the container", KEY);
    isRefused(() -> store.list("", "").hasNext(), "create the container", KEY);
  }

  @Test
  void anEndpointWhereNobodyListensIsUnreachable() throws Exception {
    String nobody = "azure://backups?endpoint=http://127.0.0.1:" + FreePorts.take() + "/lodestone";
    assertThatThrownBy(() -> open(nobody, AzuriteServer.signature("r")).size("a"))
        .isInstanceOf(UnreachableStoreException.class)
        .satisfies(e -> assertThat(Throwables.getStackTraceAsString(e)).doesNotContain("sig="));
  }

  private static ObjectStore open(String at, String secret) {
    return ObjectStores.open(at, new ObjectStoreCredentials(AzuriteServer.ACCOUNT, secret));
  }

  private static ObjectStore byVariables(String at, Map<String, String> environment) {
    AzureAddress parsed = AzureAddress.parse(at);
    return new AzureObjectStore(parsed, AzureAccount.of(parsed, Optional.empty(), environment), 10);
  }

  private static void isRefused(ThrowingCallable call, String hint, String secret) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            RefusedStoreException.class, e -> assertThat(e.hint()).contains(hint))
        .satisfies(e -> assertThat(Throwables.getStackTraceAsString(e)).doesNotContain(secret));
  }
}
