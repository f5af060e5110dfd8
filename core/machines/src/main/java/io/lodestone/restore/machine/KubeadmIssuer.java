package io.lodestone.restore.machine;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.api.LodestoneException;
import io.lodestone.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Has kubeadm issue certificates from a machine's CAs, in scratch space. It needs no cluster and no
 * network. Confined to one thread.
 *
 * @param machine with its kept files, which still have the old names and addresses
 */
record KubeadmIssuer(Machine machine, HostMap map, Path scratch) {
  private static final String PKI = "/etc/kubernetes/pki/";
  private static final Pattern OWN =
      Pattern.compile(PKI + "(apiserver|etcd/server|etcd/peer)\\.crt");
  private static final int FIRST_MINOR_WITH_V1BETA4 = 31;

  /** A certificate and its new key, in PEM. */
  record Issued(String certificate, String key) {}

  boolean issues(String path) {
    return OWN.matcher(path).matches() && machine.hasProgram("kubeadm");
  }

  /** Issues one of the certificates that it {@link #issues}. */
  Issued issue(String path, MappedCertificate certificate)
      throws IOException, InterruptedException {
    String name = OWN.matcher(path).replaceFirst("$1");
    Path folder = folderWithCa(name.startsWith("etcd/") ? "etcd/ca" : "ca");
    machine
        .run(
            "kubeadm",
            "init",
            "phase",
            "certs",
            name.replace('/', '-'),
            "--config=" + writeConfig(folder, machine.hostName(), certificate))
        .requireSuccess();
    return new Issued(
        Files.readString(folder.resolve(name + ".crt")),
        Files.readString(folder.resolve(name + ".key")));
  }

  /** Issues the client certificate of this node's kubelet. */
  Issued issueForKubelet(String node, X509Certificate old)
      throws IOException, InterruptedException {
    Path folder = folderWithCa("ca");
    machine
        .run(
            "kubeadm",
            "init",
            "phase",
            "kubeconfig",
            "kubelet",
            "--kubeconfig-dir=" + folder,
            "--config=" + writeConfig(folder, node, new MappedCertificate(old, map)))
        .requireSuccess();
    YamlNode user =
        YamlNode.read(folder.resolve("kubelet.conf")).get("users").items().get(0).get("user");
    return new Issued(
        user.get("client-certificate-data").decoded(), user.get("client-key-data").decoded());
  }

  private Path folderWithCa(String ca) throws IOException {
    Path folder = Files.createTempDirectory(scratch, "kubeadm");
    Files.createDirectory(folder.resolve("etcd"));
    for (String file : List.of(ca + ".crt", ca + ".key")) {
      Files.copy(
          machine
              .find(PKI + file)
              .orElseThrow(
                  () ->
                      new LodestoneException(
                          "kubeadm cannot issue certificates for "
                              + machine.hostName()
                              + " without "
                              + PKI
                              + file,
                          "put that file on the machine, or else certificates for its new name and address")),
          folder.resolve(file));
    }
    return folder;
  }

  /** Names the version and the socket only because kubeadm would otherwise search for them. */
  private Path writeConfig(Path folder, String node, MappedCertificate certificate)
      throws IOException, InterruptedException {
    Machine.Outcome reported = machine.run("kubeadm", "version", "--output=short");
    reported.requireSuccess();
    String version = reported.output().strip();
    boolean v1beta4 = Integer.parseInt(version.split("\\.", -1)[1]) >= FIRST_MINOR_WITH_V1BETA4;
    String api = "kubeadm.k8s.io/" + (v1beta4 ? "v1beta4" : "v1beta3");
    EtcdSettings server =
        EtcdSettings.flags(new StaticPod("kube-apiserver", List.of(), true).command(machine));
    JsonMapper json = JsonMappers.plain();

    ObjectNode init =
        json.createObjectNode().put("apiVersion", api).put("kind", "InitConfiguration");
    init.putObject("nodeRegistration")
        .put("name", node.toLowerCase(Locale.ROOT))
        .put("criSocket", "unix:///unused");
    server
        .get("advertise-address")
        .ifPresent(
            address ->
                init.putObject("localAPIEndpoint").put("advertiseAddress", map.newOf(address)));

    ObjectNode cluster =
        json.createObjectNode().put("apiVersion", api).put("kind", "ClusterConfiguration");
    cluster.put("kubernetesVersion", version).put("certificatesDir", folder.toString());
    server
        .get("service-cluster-ip-range")
        .ifPresent(range -> cluster.putObject("networking").put("serviceSubnet", range));
    List<String> hosts = certificate.newHosts();
    cluster.putObject("apiServer").putPOJO("certSANs", hosts);
    cluster
        .putObject("etcd")
        .putObject("local")
        .putPOJO("serverCertSANs", hosts)
        .putPOJO("peerCertSANs", hosts);
    if (v1beta4) {
      cluster.put("encryptionAlgorithm", algorithmOf(certificate.old().getPublicKey()));
    }
    return Files.writeString(
        folder.resolve("kubeadm.yaml"), "---\n" + init + "\n---\n" + cluster + "\n");
  }

  private static String algorithmOf(PublicKey key) {
    if (key instanceof RSAPublicKey rsa) {
      return "RSA-" + rsa.getModulus().bitLength();
    }
    return "ECDSA-P"
        + (key instanceof ECPublicKey ec ? ec.getParams().getOrder().bitLength() : 256);
  }
}
