package kontiki.kvstore.server.parity;

import static kontiki.kvstore.server.parity.RangeChecks.ALL;

import com.google.protobuf.ByteString;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.SnapshotRequest;
import kontiki.kvstore.api.pb.SnapshotResponse;
import kontiki.kvstore.api.pb.StatusResponse;

/** Parity checks for status, alarms, hashes, snapshots and members. */
final class MaintenanceChecks {
  private static final long SEED = 20;
  private static final int RANDOM_STEPS = 150;

  private MaintenanceChecks() {}

  static List<ParityCheck> rows() {
    return List.of(
        ParityCheck.of(55, "members: list, and rejected changes", MaintenanceChecks::members)
            .alsoCoveredBy("MembershipTest.addsMemberAndRemovesLeader"),
        ParityCheck.of(
            56,
            "members: updating the peer URL",
            session -> session.send("MemberUpdate ID:404 peerURLs:'https://127.0.0.1:1'")),
        ParityCheck.of(59, "status", MaintenanceChecks::status),
        ParityCheck.of(60, "the alarms NOSPACE and CORRUPT", MaintenanceChecks::alarms)
            .alsoCoveredBy("SpaceTest.exceededQuotaBlocksPutsOnAllMembersUntilSpaceIsFreed"),
        ParityCheck.of(
            61,
            "HashKV of fixed and random histories",
            session -> {
              hashes(session);
              random(session);
            }),
        ParityCheck.of(62, "snapshot stream", MaintenanceChecks::snapshot)
            .alsoCoveredBy(
                "SnapshotTest.etcdRestoresSnapshot",
                "RestoreTest.restoresEtcdSnapshotToThreeMembers"),
        ParityCheck.of(
            66,
            "gRPC health",
            session -> {
              session.send("Check");
              session.send("Check service:'x'");
            }));
  }

  private static void members(ScriptSession session) {
    session.send("MemberList", "ID", "peerURLs", "clientURLs");
    session.send("MemberAdd");
    session.send("MemberAdd peerURLs:'nonsense'");
    session.send("MemberAdd peerURLs:'ftp://127.0.0.1:1'");
    session.send("MemberAdd peerURLs:'https://127.0.0.1'");
    session.send("MemberRemove ID:404");
    session.send("MemberPromote ID:404");
    session.record("promote a voter", ResponseFields.promoteSelf(session));
  }

  private static void status(ScriptSession session) {
    session.fill("a");
    session.send("Status", IgnoredFields.STATUS);
    StatusResponse status = (StatusResponse) session.send("Status", IgnoredFields.STATUS);
    session.record("leads itself", status.getLeader() == status.getHeader().getMemberId());
    session.record("term", status.getRaftTerm() > 0);
    session.record(
        "term is the header's", status.getRaftTerm() == status.getHeader().getRaftTerm());
    session.record("index", status.getRaftIndex() > 0);
    session.record("applied", status.getRaftAppliedIndex() == status.getRaftIndex());
    session.record("size", status.getDbSize() >= status.getDbSizeInUse());
    session.record("in use", status.getDbSizeInUse() > 0);
    session.record("version", status.getVersion().matches("3\\.\\d+\\.\\d+"));
  }

  private static void alarms(ScriptSession session) {
    noSpace(session);
    corrupt(session);
  }

  private static void noSpace(ScriptSession session) {
    session.fill("a");
    session.send("LeaseGrant ID:1 TTL:600");
    session.send("Alarm");
    session.send("Alarm action:ACTIVATE memberID:5 alarm:NOSPACE", "header");
    session.send("Alarm action:ACTIVATE memberID:5 alarm:NOSPACE", "header");
    session.send("Alarm", "header");
    session.send("Alarm alarm:NOSPACE", "header");
    session.send("Alarm alarm:CORRUPT", "header");
    session.send("Put key:'b'");
    session.send("LeaseGrant ID:2 TTL:600");
    session.send("Txn success { request_put { key:'b' } }");
    session.send("Txn failure { request_put { key:'b' } }");
    session.send("Txn success { request_range { key:'a' } }");
    session.send("Txn success { request_delete_range { key:'x' } }");
    session.send("Range key:'a'");
    session.send("LeaseRevoke ID:1");
    long now = ResponseFields.revision(session.send("DeleteRange key:'a'"));
    session.send("Compact physical:true revision:" + now);
    session.send("Defragment");
    session.send("Status", IgnoredFields.STATUS);
    session.send("Alarm action:DEACTIVATE memberID:5 alarm:NOSPACE", "header");
    session.send("Alarm action:DEACTIVATE memberID:5 alarm:NOSPACE", "header");
    session.send("Alarm", "header");
    session.send("Put key:'b'");
  }

  private static void corrupt(ScriptSession session) {
    session.send("Alarm action:ACTIVATE memberID:5 alarm:CORRUPT", "header");
    String disarm = "Alarm action:DEACTIVATE memberID:5 alarm:CORRUPT";
    for (String request :
        List.of(
            "Put key:'b'",
            "DeleteRange key:'b'",
            "Txn",
            "Txn success { request_put { key:'b' } }",
            "Range key:'b'",
            "LeaseGrant ID:1 TTL:600",
            "LeaseRevoke ID:1",
            "Compact revision:1",
            "Status")) {
      session.send(request, IgnoredFields.STATUS);
    }
    session.send("Alarm", "header");
    session.send(disarm, "header");
    session.send("Put key:'b'");
  }

  private static void hashes(ScriptSession session) {
    long first = ResponseFields.revision(session.send("Put key:'a' value:'1'"));
    session.send("LeaseGrant ID:1 TTL:600");
    session.fill("b", "c", "a");
    session.send("DeleteRange key:'b'");
    session.send("Put key:'l' lease:1");
    session.send("Txn success { request_put { key:'t1' } } success { request_put { key:'t2' } }");
    session.send("DeleteRange " + ALL);
    session.fill("a");
    String[] newer = {"hash_revision"};
    // Avoid a delete revision: etcd 3.4 drops the tombstone there, and later versions keep it.
    for (long compacted : new long[] {0, first + 1, first + 3, first + 5, first + 8}) {
      if (compacted > 0) {
        session.send("Compact physical:true revision:" + compacted);
      }
      session.send("HashKV", newer);
      for (long revision = first; revision <= first + 9; revision++) {
        session.send("HashKV revision:" + revision, newer);
      }
    }
  }

  /**
   * Applies the same seeded random writes to both servers, and compares the hash of every revision.
   */
  private static void random(ScriptSession session) {
    Random random = new Random(SEED);
    long first = ResponseFields.revision(session.send("Put key:'r' value:'" + SEED + "'"));
    for (int i = 0; i < RANDOM_STEPS; i++) {
      String key = "key:'r" + random.nextInt(9) + "'";
      String end = "range_end:'r" + random.nextInt(9) + "'";
      String put = "{ " + key + " value:'" + i + "' prev_kv:true }";
      session.send(
          switch (random.nextInt(5)) {
            case 0, 1 -> "Put " + put.substring(2, put.length() - 2);
            case 2 -> "DeleteRange " + key + " " + end + " prev_kv:true";
            case 3 -> "Range key:'r' " + end;
            default ->
                "Txn compare { %s target:VERSION version:%d } success { request_put %s }"
                        .formatted(key, random.nextInt(3), put)
                    + " failure { request_delete_range { "
                    + key
                    + " } }";
          });
    }
    long last = ResponseFields.revision(session.send("Range " + ALL));
    for (long revision = first; revision <= last; revision++) {
      session.record(
          "hash after " + (revision - first),
          session.sendUnrecorded("HashKV revision:" + revision, "header", "hash_revision"));
    }
  }

  private static void snapshot(ScriptSession session) {
    session.fill("a", "b");
    var responses =
        MaintenanceGrpc.newBlockingStub(session.channel())
            .snapshot(SnapshotRequest.getDefaultInstance());
    List<ByteString> blobs = new ArrayList<>();
    boolean falls = true;
    long remaining = Long.MAX_VALUE;
    while (responses.hasNext()) {
      SnapshotResponse response = responses.next();
      falls &= response.getRemainingBytes() < remaining;
      remaining = response.getRemainingBytes();
      blobs.add(response.getBlob());
    }
    byte[] file = ByteString.copyFrom(blobs).toByteArray();
    session.record("size modulo 512", file.length % 512);
    session.record("remaining falls", falls);
    session.record("remaining at the end", remaining);
    session.record("small blobs", blobs.stream().allMatch(blob -> blob.size() <= 32 << 10));
    session.record("last blob", blobs.getLast().size());
    session.record(
        "checksum",
        Arrays.equals(
            sha256(Arrays.copyOf(file, file.length - 32)),
            Arrays.copyOfRange(file, file.length - 32, file.length)));
  }

  private static byte[] sha256(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }
}
