package io.lodestone.console.config;

import com.google.common.net.InetAddresses;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.console.config.LoginConfig.User;
import io.lodestone.settings.Durations;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.SettingsGroup;
import io.lodestone.tls.ReloadingSecret;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the users and the OpenID Connect provider in the section {@code console}. */
final class LoginConfigReader {
  private static final Pattern BCRYPT =
      Pattern.compile("\\$2[aby]\\$(0[4-9]|1[0-6])\\$[./A-Za-z0-9]{53}");
  private static final String HASH_HINT =
      "write what 'lodestone console hash-password' prints, or the hash of 'htpasswd -B'";

  private final AgentConfigFile secrets;

  LoginConfigReader(AgentConfigFile secrets) {
    this.secrets = secrets;
  }

  LoginConfig read(SettingsGroup console) {
    SettingsGroup section = console.group("users");
    Map<String, User> users = new HashMap<>();
    section
        .names()
        .forEach(name -> user(section.group(name)).ifPresent(user -> users.put(name, user)));
    return new LoginConfig(
        users,
        console.has("oidc") ? oidc(console) : Optional.empty(),
        console
            .value("session-lifetime", Durations::positive)
            .orElse(LoginConfig.BY_LINK.sessionLifetime()));
  }

  private static Optional<User> user(SettingsGroup section) {
    Optional<String> hash = section.required("password-hash", HASH_HINT, LoginConfigReader::hash);
    Role role = section.value("role", LoginConfigReader::role).orElse(Role.VIEWER);
    section.checkNames();
    return hash.map(known -> new User(known, role));
  }

  /** The message does not show the text, which may be the password itself. */
  private static String hash(String text) {
    if (!BCRYPT.matcher(text.strip()).matches()) {
      throw new InvalidConfigException(
          "this is not a bcrypt hash with a cost of at most 16", HASH_HINT);
    }
    return text.strip();
  }

  private static Role role(String text) {
    return Stream.of(Role.values())
        .filter(role -> role.name().equalsIgnoreCase(text.strip()))
        .findFirst()
        .orElseThrow(
            () ->
                new InvalidConfigException(
                    "'" + text + "' is not a role", "write viewer or operator"));
  }

  private Optional<OidcConfig> oidc(SettingsGroup console) {
    SettingsGroup section = console.group("oidc");
    Optional<URI> issuer =
        section.required(
            "issuer", "write issuer: https://id.example.com", LoginConfigReader::issuer);
    Optional<String> client =
        section.required(
            "client-id",
            "set the client ID that the provider issued for the console",
            String::strip);
    Optional<ReloadingSecret> secret = secrets.secret(section, "client-secret");
    Optional<Path> caFile = section.value("cacert", FilePaths::parse);
    List<String> scopes =
        section.has("scopes") ? section.list("scopes", String::strip) : List.of("profile", "email");
    String claim = section.text("roles-claim").orElse("groups");
    List<String> operators = section.values("operators", String::strip);
    List<String> viewers = section.values("viewers", String::strip);
    if (operators.isEmpty() && viewers.isEmpty()) {
      section.mistake(
          "no one would be able to log in",
          "list values of the claim '" + claim + "' as operators or viewers");
    }
    if (!console.has("url")) {
      console.mistake(
          "oidc",
          "the provider needs an address to send users back to",
          "write url: https://HOST:PORT under 'console'");
    }
    section.checkNames();
    return issuer.flatMap(
        at ->
            client.map(
                id -> new OidcConfig(at, id, secret, caFile, scopes, claim, operators, viewers)));
  }

  private static URI issuer(String text) {
    URI issuer = url(text);
    String host = issuer.getHost();
    boolean local =
        host.equals("localhost")
            || (InetAddresses.isUriInetAddress(host)
                && InetAddresses.forUriString(host).isLoopbackAddress());
    if (!issuer.getScheme().equals("https") && !local) {
      throw new InvalidConfigException(
          "a provider on another host needs TLS", "write its address with https://");
    }
    return issuer;
  }

  static URI url(String text) {
    try {
      URI url = new URI(text.strip());
      if (url.getHost() != null
          && url.getUserInfo() == null
          && String.valueOf(url.getScheme()).matches("https?")) {
        return url;
      }
      throw malformedUrl(text);
    } catch (URISyntaxException e) {
      // Its message has the whole text, which may contain a password.
      throw malformedUrl(text);
    }
  }

  private static InvalidConfigException malformedUrl(String text) {
    return new InvalidConfigException(
        "'" + RedactedAddresses.address(text) + "' is not a URL", "write it as https://host:port");
  }
}
