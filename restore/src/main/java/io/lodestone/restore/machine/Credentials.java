package io.lodestone.restore.machine;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.files.KeptFile;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Recognizes the files that a renewal of certificates rewrites. Restored data work with any version
 * of those, unlike with another CA, service account key or encryption key.
 */
final class Credentials {
  private Credentials() {}

  /** Whether a kept file is a certificate that is no CA, the key of one, or a kubeconfig. */
  static boolean isRenewable(KeptFile file, List<KeptFile> all) {
    String text = textOf(file);
    if (text.contains("client-certificate") && text.contains("clusters")) {
      return true;
    }
    PemContents pem = pemOf(file);
    if (!pem.certificates().isEmpty()) {
      return pem.certificates().stream().anyMatch(Credentials::isLeaf);
    }
    return !pem.keys().isEmpty()
        && all.stream()
            .flatMap(other -> pemOf(other).certificates().stream())
            .anyMatch(certificate -> isLeaf(certificate) && pem.keyOf(certificate).isPresent());
  }

  private static boolean isLeaf(X509Certificate certificate) {
    return certificate.getBasicConstraints() < 0;
  }

  private static PemContents pemOf(KeptFile file) {
    String text = textOf(file);
    try {
      return text.contains("-----BEGIN") ? PemContents.of(text, file.path()) : PemContents.NONE;
    } catch (LodestoneException e) {
      return PemContents.NONE; // A file that cannot be read is listed with those that matter.
    }
  }

  private static String textOf(KeptFile file) {
    return file.content().map(ByteString::toStringUtf8).orElse("");
  }
}
