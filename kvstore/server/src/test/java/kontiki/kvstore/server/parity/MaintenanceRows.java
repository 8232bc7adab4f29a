package kontiki.kvstore.server.parity;

import static kontiki.kvstore.server.parity.ReadRows.ALL;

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
final class MaintenanceRows {
  private static final long SEED = 20;
  private static final int RANDOM_STEPS = 150;

  private MaintenanceRows() {}

  static List<Row> rows() {
    return List.of(
        Row.of(55, "members: list, and changes that are refused", MaintenanceRows::members)
            .and("MembershipTest.aMemberJoinsAndTheLeaderLeaves"),
        Row.of(
            56,
            "members: another address",
            talk -> talk.ask("MemberUpdate ID:404 peerURLs:'https://127.0.0.1:1'")),
        Row.of(59, "status", MaintenanceRows::status),
        Row.of(60, "the alarms NOSPACE and CORRUPT", MaintenanceRows::alarms)
            .and("SpaceTest.aUsedUpQuotaStopsPutsEverywhereUntilSpaceIsMade"),
        Row.of(
            61,
            "hashes of histories, written and by chance",
            talk -> {
              hashes(talk);
              random(talk);
            }),
        Row.of(62, "the stream of a snapshot", MaintenanceRows::snapshot)
            .and("SnapshotTest.etcdRestoresIt", "RestoreTest.threeMembersGoOnWhereEtcdStopped"),
        Row.of(
            66,
            "gRPC health",
            talk -> {
              talk.ask("Check");
              talk.ask("Check service:'x'");
            }));
  }

  private static void members(Talk talk) {
    talk.ask("MemberList", "ID", "peerURLs", "clientURLs");
    talk.ask("MemberAdd");
    talk.ask("MemberAdd peerURLs:'nonsense'");
    talk.ask("MemberAdd peerURLs:'ftp://127.0.0.1:1'");
    talk.ask("MemberAdd peerURLs:'https://127.0.0.1'");
    talk.ask("MemberRemove ID:404");
    talk.ask("MemberPromote ID:404");
    talk.note("promote a voter", Numbers.promoteSelf(talk));
  }

  private static void status(Talk talk) {
    talk.fill("a");
    talk.ask("Status", Hidden.STATUS);
    StatusResponse status = (StatusResponse) talk.ask("Status", Hidden.STATUS);
    talk.note("leads itself", status.getLeader() == status.getHeader().getMemberId());
    talk.note("term", status.getRaftTerm() > 0);
    talk.note("term is the header's", status.getRaftTerm() == status.getHeader().getRaftTerm());
    talk.note("index", status.getRaftIndex() > 0);
    talk.note("applied", status.getRaftAppliedIndex() == status.getRaftIndex());
    talk.note("size", status.getDbSize() >= status.getDbSizeInUse());
    talk.note("in use", status.getDbSizeInUse() > 0);
    talk.note("version", status.getVersion().matches("3\\.\\d+\\.\\d+"));
  }

  private static void alarms(Talk talk) {
    noSpace(talk);
    corrupt(talk);
  }

  private static void noSpace(Talk talk) {
    talk.fill("a");
    talk.ask("LeaseGrant ID:1 TTL:600");
    talk.ask("Alarm");
    talk.ask("Alarm action:ACTIVATE memberID:5 alarm:NOSPACE", "header");
    talk.ask("Alarm action:ACTIVATE memberID:5 alarm:NOSPACE", "header");
    talk.ask("Alarm", "header");
    talk.ask("Alarm alarm:NOSPACE", "header");
    talk.ask("Alarm alarm:CORRUPT", "header");
    talk.ask("Put key:'b'");
    talk.ask("LeaseGrant ID:2 TTL:600");
    talk.ask("Txn success { request_put { key:'b' } }");
    talk.ask("Txn failure { request_put { key:'b' } }");
    talk.ask("Txn success { request_range { key:'a' } }");
    talk.ask("Txn success { request_delete_range { key:'x' } }");
    talk.ask("Range key:'a'");
    talk.ask("LeaseRevoke ID:1");
    long now = Numbers.revision(talk.ask("DeleteRange key:'a'"));
    talk.ask("Compact physical:true revision:" + now);
    talk.ask("Defragment");
    talk.ask("Status", Hidden.STATUS);
    talk.ask("Alarm action:DEACTIVATE memberID:5 alarm:NOSPACE", "header");
    talk.ask("Alarm action:DEACTIVATE memberID:5 alarm:NOSPACE", "header");
    talk.ask("Alarm", "header");
    talk.ask("Put key:'b'");
  }

  private static void corrupt(Talk talk) {
    talk.ask("Alarm action:ACTIVATE memberID:5 alarm:CORRUPT", "header");
    String disarm = "Alarm action:DEACTIVATE memberID:5 alarm:CORRUPT";
    for (String question :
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
      talk.ask(question, Hidden.STATUS);
    }
    talk.ask("Alarm", "header");
    talk.ask(disarm, "header");
    talk.ask("Put key:'b'");
  }

  private static void hashes(Talk talk) {
    long first = Numbers.revision(talk.ask("Put key:'a' value:'1'"));
    talk.ask("LeaseGrant ID:1 TTL:600");
    talk.fill("b", "c", "a");
    talk.ask("DeleteRange key:'b'");
    talk.ask("Put key:'l' lease:1");
    talk.ask("Txn success { request_put { key:'t1' } } success { request_put { key:'t2' } }");
    talk.ask("DeleteRange " + ALL);
    talk.fill("a");
    String[] newer = {"hash_revision"};
    // Avoid a delete revision: etcd 3.4 drops the tombstone there, and later versions keep it.
    for (long compacted : new long[] {0, first + 1, first + 3, first + 5, first + 8}) {
      if (compacted > 0) {
        talk.ask("Compact physical:true revision:" + compacted);
      }
      talk.ask("HashKV", newer);
      for (long revision = first; revision <= first + 9; revision++) {
        talk.ask("HashKV revision:" + revision, newer);
      }
    }
  }

  /**
   * Applies the same seeded random writes to both servers, and compares the hash of every revision.
   */
  private static void random(Talk talk) {
    Random random = new Random(SEED);
    long first = Numbers.revision(talk.ask("Put key:'r' value:'" + SEED + "'"));
    for (int i = 0; i < RANDOM_STEPS; i++) {
      String key = "key:'r" + random.nextInt(9) + "'";
      String end = "range_end:'r" + random.nextInt(9) + "'";
      String put = "{ " + key + " value:'" + i + "' prev_kv:true }";
      talk.ask(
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
    long last = Numbers.revision(talk.ask("Range " + ALL));
    for (long revision = first; revision <= last; revision++) {
      talk.note(
          "hash after " + (revision - first),
          talk.answer("HashKV revision:" + revision, "header", "hash_revision"));
    }
  }

  private static void snapshot(Talk talk) {
    talk.fill("a", "b");
    var responses =
        MaintenanceGrpc.newBlockingStub(talk.channel())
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
    talk.note("size modulo 512", file.length % 512);
    talk.note("remaining falls", falls);
    talk.note("remaining at the end", remaining);
    talk.note("small blobs", blobs.stream().allMatch(blob -> blob.size() <= 32 << 10));
    talk.note("last blob", blobs.getLast().size());
    talk.note(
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
