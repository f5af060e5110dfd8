package io.lodestone.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.DeleteRangeResponse;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.SnapshotRequest;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.api.v3electionpb.CampaignRequest;
import io.lodestone.api.v3electionpb.ElectionGrpc;
import io.lodestone.api.v3electionpb.LeaderKey;
import io.lodestone.api.v3electionpb.LeaderRequest;
import io.lodestone.api.v3electionpb.ProclaimRequest;
import io.lodestone.api.v3electionpb.ResignRequest;
import io.lodestone.api.v3lockpb.LockGrpc;
import io.lodestone.api.v3lockpb.LockRequest;
import io.lodestone.api.v3lockpb.UnlockRequest;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class NamespaceTest extends SharedEtcdTestBase {
  private TestProxy tenant(String namespace) throws IOException {
    return new TestProxy(config().namespace(TestClient.bytes(namespace)));
  }

  @Test
  void aTenantReadsWatchesAndDeletesOnlyItsOwnKeys() throws Exception {
    direct.put("a.", "before");
    direct.put("a0", "after");
    try (TestProxy proxy = tenant("a/")) {
      TestClient client = proxy.client();
      TestWatch everything = new TestWatch(client.channel(), TestWatch.of("").setPrevKv(true));
      client.put("k", "1");
      direct.put("a0", "after");

      assertThat(direct.read(TestClient.key("a/k"))).containsExactly("a/k=1");
      assertThat(client.read(TestClient.prefix(""))).containsExactly("k=1");
      KeyRange all = KeyRange.all();
      DeleteRangeResponse deleted =
          client
              .kv()
              .deleteRange(
                  DeleteRangeRequest.newBuilder()
                      .setKey(all.start())
                      .setRangeEnd(all.end())
                      .setPrevKv(true)
                      .build());
      assertThat(deleted.getPrevKvsList()).map(TestClient::text).containsExactly("k=1");
      assertThat(everything.eventsThrough(deleted.getHeader().getRevision()))
          .map(event -> TestClient.text(event.getKv()) + " " + TestClient.text(event.getPrevKv()))
          .containsExactly("k=1 =", "k= k=1");
      assertThat(direct.read(TestClient.prefix("a"))).containsExactly("a.=before", "a0=after");
      assertFails(() -> client.put("", "1"), ErrorCode.EMPTY_KEY.text());
    }
  }

  @Test
  void comparesAndNestedTransactionsUseTheNamespace() throws Exception {
    try (TestProxy proxy = tenant("txn/")) {
      TestClient client = proxy.client();
      client.put("k", "1");
      TxnRequest.Builder inner =
          TxnRequest.newBuilder()
              .addSuccess(
                  RequestOp.newBuilder().setRequestPut(TestClient.putOf("k", "2").setPrevKv(true)));

      TxnResponse done =
          client
              .kv()
              .txn(
                  TxnRequest.newBuilder()
                      .addCompare(
                          Compare.newBuilder()
                              .setKey(TestClient.bytes("k"))
                              .setTarget(Compare.CompareTarget.VALUE)
                              .setValue(TestClient.bytes("1")))
                      .addSuccess(RequestOp.newBuilder().setRequestTxn(inner))
                      .addSuccess(RequestOp.newBuilder().setRequestRange(TestClient.prefix("")))
                      .build());

      assertThat(
              TestClient.text(
                  done.getResponses(0)
                      .getResponseTxn()
                      .getResponses(0)
                      .getResponsePut()
                      .getPrevKv()))
          .isEqualTo("k=1");
      assertThat(done.getResponses(1).getResponseRange().getKvsList())
          .map(TestClient::text)
          .containsExactly("k=2");
    }
  }

  @Test
  void tenantsHaveLocksElectionsAndLeaseKeysOfTheirOwn() throws Exception {
    long lease = direct.grant(60);
    LockRequest lock =
        LockRequest.newBuilder().setName(TestClient.bytes("lock")).setLease(lease).build();
    try (TestProxy one = tenant("one/");
        TestProxy two = tenant("two/")) {
      TestClient client = one.client();
      ByteString key = LockGrpc.newBlockingStub(client.channel()).lock(lock).getKey();
      LockGrpc.newBlockingStub(two.client().channel()).lock(lock);

      assertThat(key.toStringUtf8()).isEqualTo("lock/" + Long.toHexString(lease));
      assertThat(
              client
                  .leases()
                  .leaseTimeToLive(
                      LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build())
                  .getKeysList())
          .containsExactly(key);
      LockGrpc.newBlockingStub(client.channel())
          .unlock(UnlockRequest.newBuilder().setKey(key).build());
      assertThat(direct.read(TestClient.prefix("one/"))).isEmpty();
      assertThat(direct.read(TestClient.prefix("two/"))).hasSize(1);

      ElectionGrpc.ElectionBlockingStub elections = ElectionGrpc.newBlockingStub(client.channel());
      LeaderRequest name = LeaderRequest.newBuilder().setName(TestClient.bytes("vote")).build();
      LeaderKey leader =
          elections
              .campaign(
                  CampaignRequest.newBuilder().setName(name.getName()).setLease(lease).build())
              .getLeader();
      elections.proclaim(
          ProclaimRequest.newBuilder().setLeader(leader).setValue(TestClient.bytes("me")).build());
      String expected = "vote/" + Long.toHexString(lease) + "=me";
      assertThat(TestClient.text(elections.leader(name).getKv())).isEqualTo(expected);
      assertThat(TestClient.text(elections.observe(name).next().getKv())).isEqualTo(expected);
      elections.resign(ResignRequest.newBuilder().setLeader(leader).build());
      assertThat(direct.read(TestClient.prefix("one/"))).isEmpty();
    }
  }

  @Test
  void aTenantGetsNoSnapshot() throws Exception {
    try (TestProxy proxy = tenant("snapshot/")) {
      assertFails(
          () ->
              MaintenanceGrpc.newBlockingStub(proxy.client().channel())
                  .snapshot(SnapshotRequest.getDefaultInstance())
                  .next(),
          "keys of all namespaces");
    }
  }
}
