# Moves amounts between accounts in a mapped LMDB file, and then logs the number of that transaction in another file.
# A copy is consistent if the accounts add up to 0, each has its checksum, and the log is at most one behind.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: lmdb}
spec:
  selector: {matchLabels: {app: lmdb}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 1Gi}}
  template:
    metadata:
      labels: {app: lmdb}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
      - name: main
        image: local/postgres
        volumeMounts: [{name: data, mountPath: /data}]
        command:
        - /usr/bin/python3
        - -uc
        - |
          import lmdb, os, random, time, zlib
          db = lmdb.open('/data/db', map_size=64 << 20, writemap=True, sync=False)
          log = os.open('/data/log', os.O_RDWR | os.O_CREAT)
          def encode(amount): return b'%d %d' % (amount, zlib.crc32(b'%d' % amount))
          def decode(value):
              amount = int(value.split()[0])
              assert value == encode(amount)
              return amount
          with db.begin() as txn:
              count = int(txn.get(b'count', b'0'))
              assert sum(decode(value) for key, value in txn.cursor() if key != b'count') == 0
              assert count - int(os.read(log, 20) or 0) in (0, 1)
          print('consistent after', count)
          while True:
              count += 1
              with db.begin(write=True) as txn:
                  for amount in count, -count:
                      key = b'%d' % random.randrange(10000)
                      txn.put(key, encode(decode(txn.get(key, encode(0))) + amount))
                  txn.put(b'count', b'%d' % count)
              os.pwrite(log, b'%020d' % count, 0)
              time.sleep(0.005)
