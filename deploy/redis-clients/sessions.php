<?php
// PHP's sessions in phpredis. The script `run` explains the arguments and the rules.
// A PHP process has one session at a time, so this one forks, and both wait for the same sessions.
declare(strict_types=1);

const SESSIONS = 16;
const NANOS_A_SESSION = 250_000_000;

[, $single, $second, , $signals] = $argv;

/** Counts a request in the session and in a file, whose own lock shows a second holder. */
function visit(string $id, string $signals): void
{
    session_id($id);
    session_start();
    $witness = fopen("$signals/session-$id", 'a');
    if (!flock($witness, LOCK_EX | LOCK_NB)) {
        throw new RuntimeException("session $id has a second holder");
    }
    $stored = $_SESSION['visits'] ?? 0;
    $wanted = fstat($witness)['size'];
    if ($stored !== $wanted) {
        throw new RuntimeException("session $id has $stored visits, not $wanted");
    }
    $_SESSION['visits'] = $stored + 1;
    fwrite($witness, '.');
    usleep(50_000);
    fclose($witness);
    session_write_close();
}

function contend(string $port, string $signals): void
{
    ini_set('session.save_path', "tcp://127.0.0.1:$port");
    while (!file_exists("$signals/stop")) {
        visit('locked' . intdiv(hrtime(true), NANOS_A_SESSION) % SESSIONS, $signals);
    }
    for ($session = 0; $session < SESSIONS; $session++) {
        visit("locked$session", $signals);
    }
}

// phpredis reports a lock that it could not take or release only as a notice or a warning.
set_error_handler(fn (int $level, string $message): never => throw new ErrorException($message));
ini_set('session.save_handler', 'redis');
ini_set('session.save_path', "tcp://127.0.0.1:$single");
visit('plain', $signals);
visit('plain', $signals);

ini_set('redis.session.locking_enabled', '1');
ini_set('redis.session.lock_expire', '600');
ini_set('redis.session.lock_wait_time', '20000');
ini_set('redis.session.lock_retries', '1500');
visit('locked0', $signals);
$child = pcntl_fork();
if ($child === 0) {
    contend($second, $signals);
    exit(0);
}
touch("$signals/php.ready");
contend($single, $signals);
if (pcntl_waitpid($child, $status) < 0 || $status !== 0) {
    exit(1);
}
echo "works: PHP's sessions\n";
echo "works: PHP's sessions with locking\n";
