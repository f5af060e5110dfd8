package io.lodestone.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.console.auth.OidcLogin;
import io.lodestone.console.auth.PasswordLogin;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramFolders;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The three ways to log in. */
@Tag("slow")
@EnabledIf(Chromium.IS_INSTALLED)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LoginInBrowserTest {
  @AutoClose private final Chromium chromium = new Chromium();

  @Test
  void aLinkWorksOnceAndTheLoginPageHasANewOnePrinted(@TempDir Path folder) throws Exception {
    try (Stage stage = new Stage(folder)) {
      stage.settings("console: {}");
      Console console = stage.console();
      URI link = stage.link();
      try (Visitor first = chromium.visit(link);
          Visitor second = chromium.visit(link)) {
        first.sees("Clusters");
        second
            .sees("This link has already been used")
            .inspect("login-link")
            .press("Print a new link")
            .sees("A new link");
        second
            .open(stage.link().toString())
            .sees("Clusters")
            .press("Log out")
            .sees("open the link")
            .open("/activity")
            .sees("open the link");

        console.close();
        first.sees("The console is not responding");
      }
    }
  }

  @Test
  void aLoginThatRunsOutLeadsToTheFormAndBackToThePage(@TempDir Path folder) throws Exception {
    try (Stage stage = new Stage(folder)) {
      stage.settings(
          "console: {session-lifetime: 6s, users: {ada: {password-hash: %s}}}",
          PasswordLogin.hash("pässword"));
      try (Visitor visitor = chromium.visit(stage.console().url().resolve("/activity"))) {
        visitor
            .type("Name", "ada")
            .type("Password", "wrong")
            .press("Log in")
            .sees("Wrong name or password")
            .inspect("login");
        visitor
            .type("Name", "ada")
            .type("Password", "pässword")
            .press("Log in")
            .sees("No activity yet");

        visitor.sees("Password");

        visitor
            .type("Name", "ada")
            .type("Password", "pässword")
            .press("Log in")
            .sees("No activity yet");
      }
    }
  }

  static boolean hasProvider() {
    return Chromium.isInstalled()
        && providerModules().isPresent()
        && ProgramFolders.find("node", "bin", "node").isPresent();
  }

  private static Optional<Path> providerModules() {
    return ProgramFolders.find("oidc-provider", "node_modules", "oidc-provider");
  }

  @Test
  @EnabledIf("hasProvider")
  void aProviderMakesOperatorsAndViewersByTheirGroups(@TempDir Path folder) throws Exception {
    try (Stage stage = new Stage(folder)) {
      List<Integer> ports = FreePorts.take(2);
      String issuer = "http://127.0.0.1:" + ports.get(0);
      Files.writeString(stage.path("secret"), "outdated\n");
      stage.settings(
          """
          console:
            listen: 127.0.0.1:%s
            url: http://127.0.0.1:%s
            oidc: {issuer: '%s', client-id: console, client-secret-file: FOLDER/secret, scopes: [profile, email, groups], operators: sre, viewers: [dev]}
          """,
          ports.get(1), ports.get(1), issuer);
      URI console = stage.console().url();
      try (Visitor early = chromium.visit(console)) {
        early.follow("Log in with single sign-on").sees("The login at " + issuer + " failed");
      }
      startProvider(stage, issuer, console);
      try (Visitor early = logIn(console, "sre")) {
        early.sees("rejected the client ID or the client secret");
      }
      Files.writeString(stage.path("secret"), "s3cret\n");

      for (Map.Entry<String, String> user :
          Map.of(
                  "sre",
                  "sre@example.com · operator",
                  "dev",
                  "dev@example.com · viewer",
                  "entra",
                  "ada@example.com (entra) · viewer")
              .entrySet()) {
        try (Visitor visitor = logIn(console, user.getKey())) {
          assertThat(visitor.sees("No activity yet").page().locator(".user").innerText())
              .isEqualTo(user.getValue());
        }
      }
      try (Visitor refused = logIn(console, "unscoped")) {
        refused
            .sees("invalid_scope (Invalid scopes: groups)", "take it out of 'scopes'")
            .picture("login-scope");
      }
      try (Visitor stranger = logIn(console, "sales")) {
        stranger.sees("sales@example.com is neither an operator nor a viewer");
        stranger.page().reload();
        stranger.sees("This login was not started in this browser");
      }
    }
  }

  private Visitor logIn(URI console, String name) {
    return chromium
        .visit(console.resolve("/activity"))
        .follow("Log in with single sign-on")
        .type("Name", name)
        .press("Continue");
  }

  private static void startProvider(Stage stage, String issuer, URI console)
      throws IOException, URISyntaxException {
    Path script = Path.of(LoginInBrowserTest.class.getResource("provider.mjs").toURI());
    ChildProcess provider =
        ChildProcess.start(
            List.of(
                ProgramFolders.find("node", "bin", "node").orElseThrow().toString(),
                script.toString(),
                providerModules().orElseThrow().toString(),
                issuer,
                console.resolve(OidcLogin.CALLBACK_PATH).toString()),
            Map.of(),
            stage.path("provider.log"));
    stage.closeLater(provider::close);
    await().atMost(Stage.PATIENCE).until(() -> provider.output().contains("listening"));
  }
}
