<?php
// phpredis in cluster mode, which reads the slots only once. The script `run` explains the arguments and the rules.
declare(strict_types=1);

[, , , $cluster, $signals] = $argv;

$client = new RedisCluster(null, ["127.0.0.1:$cluster"], 30, 30);
$last = array_fill(0, 16, 0);
$errors = 0;
do {
    $isDone = file_exists("$signals/stop");
    foreach ($last as $i => $before) {
        usleep(20_000);
        try {
            $count = $client->incr("php-cluster-count/$i");
        } catch (RedisClusterException | RedisException) {
            $count = false;
        }
        if ($count === false) {
            $errors++;
            $isDone = false;
        } elseif ($count > $before) {
            $last[$i] = $count;
        } else {
            throw new RuntimeException("php-cluster: $count after $before");
        }
    }
    touch("$signals/php-cluster.ready");
} while (!$isDone);
echo "php-cluster: $last[0] rounds, $errors errors\n";
