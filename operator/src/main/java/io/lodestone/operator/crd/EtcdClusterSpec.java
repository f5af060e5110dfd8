package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Optional;

/** Where the members of a cluster are, and how to log in. */
@JsonClassDescription("Where the members are, and how to log in.")
@ValidationRule(
    value =
        "[has(self.endpoints), has(self.service), has(self.statefulSet),"
            + " self.kubeadm].exists_one(given, given)",
    message = "set exactly one of endpoints, service, statefulSet and kubeadm")
@ValidationRule(value = "!self.kubeadm || has(self.tls)", message = "kubeadm's etcd needs tls")
public record EtcdClusterSpec(
    @JsonPropertyDescription(
            "The client address of every member, as host:port or URL. Host names must"
                + " include their namespace: etcd-0.etcd.shop.svc:2379.")
        @Size(min = 1, max = 16)
        List<String> endpoints,
    @JsonPropertyDescription("The members are the endpoints of this Service.")
        Optional<ServiceMembers> service,
    @JsonPropertyDescription("The members are the pods of this StatefulSet.")
        Optional<StatefulSetMembers> statefulSet,
    @JsonPropertyDescription(
            "The members are kubeadm's static pods. The resource must then be in kube-system.")
        @Default("false")
        boolean kubeadm,
    @JsonPropertyDescription(
            "Connect to the members over TLS. Default for a statefulSet: the Secrets of its pods.")
        Optional<Tls> tls,
    @JsonPropertyDescription(
            "A Secret with password or etcd-root-password, and with username unless that is root."
                + " Most jobs need the root role. Default for a statefulSet: the Secret of its pods' ETCD_ROOT_PASSWORD.")
        @Pattern(LodestoneResource.OBJECT_NAME)
        Optional<String> loginSecret,
    @JsonPropertyDescription("The timeout for each call to a member.") @Default("5s")
        String commandTimeout,
    @JsonPropertyDescription("Runs 'lodestone inspect' on a schedule.") @Default("{}")
        Inspections inspections) {

  /** A Service in front of the members. */
  public record ServiceMembers(
      @JsonPropertyDescription("The Service's name.")
          @Required
          @Pattern(LodestoneResource.OBJECT_NAME)
          String name,
      @JsonPropertyDescription("The port on which its pods serve clients.")
          @Default("2379")
          @Min(1)
          @Max(65535)
          int port) {}

  /** A StatefulSet whose pods are the members, under their own names. */
  public record StatefulSetMembers(
      @JsonPropertyDescription(
              "The StatefulSet's name. Its headless Service must publish addresses that are not"
                  + " ready.")
          @Required
          @Pattern(LodestoneResource.OBJECT_NAME)
          String name,
      @JsonPropertyDescription(
              "The port on which its pods serve clients. With the default, the pods' settings decide.")
          @Default("" + StatefulSetMembers.DEFAULT_PORT)
          @Min(1)
          @Max(65535)
          int port,
      @JsonPropertyDescription(
              "A member's exact --initial-advertise-peer-urls. With the default, the pods' settings"
                  + " decide, so it is needed only if a script computes them.")
          @Default(StatefulSetMembers.DEFAULT_PEER_URL)
          @Pattern("^https?://[-a-z0-9.{}]*\\{pod\\}[-a-z0-9.{}]*:[0-9]+$")
          String peerUrl,
      @JsonPropertyDescription(
              "Only for the store from Lodestone's chart: the operator scales it to this many"
                  + " members, one at a time, and replaces members that have lost their volume. It"
                  + " deletes the claims of removed members. 0 stops all pods and keeps their data.")
          @ValidationRule(value = "self in [0, 1, 3, 5, 7]", message = "must be 0, 1, 3, 5 or 7")
          Optional<Integer> members) {
    public static final int DEFAULT_PORT = 2379;
    public static final String DEFAULT_PEER_URL = "http://{pod}.{service}.{namespace}.svc:2380";
  }

  /** The client's side of TLS. */
  public record Tls(
      @JsonPropertyDescription(
              "A Secret with ca.crt, and with tls.crt and tls.key if the members require a"
                  + " client certificate. Without ca.crt, public CAs are trusted.")
          @Required
          @Pattern(LodestoneResource.OBJECT_NAME)
          String secret,
      @JsonPropertyDescription(
              "The name to expect in the members' certificates, if it differs from their address.")
          Optional<String> serverName) {}

  /** The schedule of inspections. */
  public record Inspections(
      @JsonPropertyDescription(
              "A cron expression with seconds first, or never. Health and alarms are inspected.")
          @Default("0 0 * * * ?")
          String schedule,
      @JsonPropertyDescription("The time zone of the schedule.") @Default("UTC") String timeZone,
      @JsonPropertyDescription(
              "Also compare the members by HashKV, if they hold less than 256 MiB. An etcd"
                  + " member blocks writes meanwhile.")
          @Default("false")
          boolean consistency,
      @JsonPropertyDescription("The members' --quota-backend-bytes, to warn before it is reached.")
          @Default("2GiB")
          String quota) {}
}
