package io.lodestone.repository.objects.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ServiceLogin;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AwsServiceLoginTest {
  private static final String KEYS = "aws_access_key_id=id\naws_secret_access_key=hidden\n";
  private static final String ROLE = "role_arn=arn:aws:iam::111122223333:role/backup\n";

  @TempDir Path home;
  @TempDir Path serviceHome;

  private static Path write(Path folder, String file, String text) throws IOException {
    return Files.writeString(Files.createDirectories(folder.resolve(".aws")).resolve(file), text);
  }

  private ServiceLogin find(Map<String, String> variables) {
    Map<String, String> shell = new HashMap<>(variables);
    shell.put("HOME", home.toString());
    return new AwsServiceLogin(shell, serviceHome).find();
  }

  @Test
  void takesKeysRegionAndEndpointOfChosenProfile() throws Exception {
    write(home, "credentials", "[default]\n" + KEYS.replace("=id", "=other") + "[ops]\n" + KEYS);
    write(
        home,
        "config",
        "[profile ops]\nregion=here\nservices=own\n[services own]\ns3 =\n  endpoint_url=http://127.0.0.1:9\n");

    ServiceLogin login = find(Map.of("AWS_PROFILE", "ops"));

    assertThat(login.keys().map(ObjectStoreCredentials::accessKey)).hasValue("id");
    assertThat(login.variables())
        .isEqualTo(Map.of("AWS_REGION", "here", "AWS_ENDPOINT_URL_S3", "http://127.0.0.1:9"));
    assertThat(login).hasToString("the keys of the AWS profile ops");
  }

  @Test
  void prefersKeysInVariablesToSessionOfProfile() throws Exception {
    write(home, "config", "[default]\nsso_session=work\n");

    assertThat(find(Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "key")).keys())
        .isPresent();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sso_session=work\nsso_account_id=1\n" + KEYS,
        "login_session=arn:aws:iam::111122223333:user/ann\n",
        KEYS + "aws_session_token=token\n",
        ROLE + "source_profile=person\n[profile person]\nsso_session=work\n",
        ROLE + "mfa_serial=1\nsource_profile=keys\n[profile keys]\n" + KEYS
      })
  void refusesProfileWhoseSessionEnds(String profile) throws Exception {
    write(home, "config", "[default]\n" + profile);

    assertThatThrownBy(() -> find(Map.of()))
        .hasMessageContaining("it expires")
        .isInstanceOfSatisfying(
            InvalidConfigException.class,
            e -> assertThat(e.hint()).contains("AWS_ACCESS_KEY_ID", "AWS_PROFILE", "a role"));
  }

  @Test
  void refusesSessionTokenWithEitherClient() {
    Map<String, String> session =
        Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "key", "AWS_SESSION_TOKEN", "t");

    assertThatThrownBy(() -> find(session)).hasMessageContaining("it expires");
    assertThatThrownBy(() -> new MinioBackend().serviceLogin(session))
        .hasMessageContaining("it expires");
  }

  @Test
  void takesMinioKeysBeforeAmazonsForMinio() {
    Map<String, String> both =
        Map.of(
            "AWS_ACCESS_KEY_ID",
            "amazon",
            "AWS_SECRET_ACCESS_KEY",
            "key",
            "MINIO_ACCESS_KEY",
            "minio",
            "MINIO_SECRET_KEY",
            "key");

    assertThat(new MinioBackend().serviceLogin(both).keys().map(ObjectStoreCredentials::accessKey))
        .hasValue("minio");
  }

  @Test
  void takesProfileOfServiceIfShellHasNone() throws Exception {
    Path config =
        write(
            serviceHome,
            "config",
            "[default]\n" + ROLE + "source_profile=keys\n[profile keys]\n" + KEYS);

    ServiceLogin login = find(Map.of());

    assertThat(login.keys()).isEmpty();
    assertThat(login.variables())
        .isEqualTo(Map.of("AWS_PROFILE", "default", "AWS_CONFIG_FILE", config.toString()));
  }

  @Test
  void refusesProgramThatAnotherUserCanChange() throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root gives files away");
    write(home, "config", "[default]\ncredential_process=/bin/false\n");
    Files.setAttribute(home, "unix:uid", 12_345);

    assertThatThrownBy(() -> find(Map.of()))
        .hasMessageContaining(home + " belongs to another user");
  }

  @Test
  void keepsVariablesOfWebIdentity() {
    Map<String, String> identity =
        Map.of("AWS_ROLE_ARN", "role", "AWS_WEB_IDENTITY_TOKEN_FILE", "/run/token");

    assertThat(find(identity).variables()).isEqualTo(identity);
  }
}
