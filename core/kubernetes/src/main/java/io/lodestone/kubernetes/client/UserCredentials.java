package io.lodestone.kubernetes.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.tls.PemFiles;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;

/**
 * The credentials of a kubeconfig's user: a token, a client certificate, or what an exec plugin
 * returns, and whom the user impersonates. Immutable.
 */
final class UserCredentials {
  static final UserCredentials NONE =
      new UserCredentials(Map.of(), Optional.empty(), Optional.empty());

  private final Map<String, List<String>> headers;
  private final Optional<String> certificate;
  private final Optional<String> key;

  private UserCredentials(
      Map<String, List<String>> headers, Optional<String> certificate, Optional<String> key) {
    this.headers = headers;
    this.certificate = certificate;
    this.key = key;
  }

  /** Reads the user's files, and runs the exec plugin if there is one. */
  static UserCredentials of(Kubeconfig kubeconfig) throws InterruptedException {
    KubeconfigEntry user = kubeconfig.user();
    KubeconfigEntry issued =
        new KubeconfigEntry(
            user.file(), user.fields().has("exec") ? runPlugin(kubeconfig) : JsonTrees.object());
    Optional<String> token =
        user.contentOf("tokenFile")
            .or(() -> user.text("token"))
            .or(() -> issued.text("token"))
            .or(
                () ->
                    Optional.ofNullable(
                        user.fields().at("/auth-provider/config/id-token").textValue()));
    Map<String, List<String>> headers = new HashMap<>();
    token.ifPresent(text -> headers.put("Authorization", List.of("Bearer " + text.strip())));
    user.text("as").ifPresent(name -> headers.put("Impersonate-User", List.of(name)));
    user.text("as-uid").ifPresent(uid -> headers.put("Impersonate-Uid", List.of(uid)));
    headers.put("Impersonate-Group", JsonTrees.texts(user.fields().path("as-groups")));
    if (!headers.values().stream()
        .flatMap(List::stream)
        .allMatch(value -> value.matches("[ -~]*"))) {
      throw new InvalidConfigException(
          "a token or user name of " + user.file() + " is not one line of ASCII",
          kubeconfig.hint());
    }
    return new UserCredentials(
        headers,
        user.pem("client-certificate").or(() -> issued.text("clientCertificateData")),
        user.pem("client-key").or(() -> issued.text("clientKeyData")));
  }

  /** Returns the status of the plugin's ExecCredential. The plugin's messages go to the user. */
  private static JsonNode runPlugin(Kubeconfig kubeconfig) throws InterruptedException {
    JsonNode exec = kubeconfig.user().fields().get("exec");
    String program = exec.path("command").asText();
    ProcessBuilder plugin =
        new ProcessBuilder(
            program.contains("/") ? kubeconfig.user().resolve(program).toString() : program);
    plugin.command().addAll(JsonTrees.texts(exec.path("args")));
    exec.path("env")
        .forEach(
            variable ->
                plugin
                    .environment()
                    .put(variable.path("name").asText(), variable.path("value").asText()));
    ObjectNode request =
        JsonTrees.object()
            .put("apiVersion", exec.path("apiVersion").asText())
            .put("kind", "ExecCredential");
    ObjectNode spec = request.putObject("spec").put("interactive", false);
    if (exec.path("provideClusterInfo").asBoolean()) {
      spec.set(
          "cluster",
          JsonTrees.objectAt(kubeconfig.cluster().fields())
              .deepCopy()
              .retain("server", "tls-server-name", "certificate-authority-data", "proxy-url"));
    }
    plugin.environment().put("KUBERNETES_EXEC_INFO", request.toString());
    try {
      Process process = plugin.redirectError(ProcessBuilder.Redirect.INHERIT).start();
      process.getOutputStream().close();
      ByteString answer = ByteString.readFrom(process.getInputStream());
      if (process.waitFor() != 0) {
        throw new IOException("it exited with code " + process.exitValue());
      }
      return JsonTrees.parse(answer).path("status");
    } catch (IOException e) {
      throw new LodestoneException(
          "the credential plugin " + program + " failed", kubeconfig.hint(), e);
    }
  }

  void addHeaders(HttpRequest.Builder request) {
    headers.forEach((name, values) -> values.forEach(value -> request.header(name, value)));
  }

  KeyManager[] keyManagers() throws GeneralSecurityException, IOException {
    char[] noPassword = {};
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    if (certificate.isPresent()) {
      store.setKeyEntry(
          "client",
          PemFiles.privateKey(key.orElse(""), "client-key of the kubeconfig"),
          noPassword,
          PemFiles.certificates(certificate.get(), "client-certificate of the kubeconfig")
              .toArray(X509Certificate[]::new));
    }
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, noPassword);
    return factory.getKeyManagers();
  }
}
