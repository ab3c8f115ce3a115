<?php
// For workers.py: adds the jobs in its arguments, or works if there are none. Any error ends the process.
$url = parse_url(getenv("REDIS_URL"));
$redis = new Redis();
$redis->connect($url["host"], $url["port"]);

if ($argc > 1) {
    exit($redis->multi()->rPush("jobs", ...array_slice($argv, 1))->exec() ? 0 : 1);
}
while (true) {
    $job = $redis->blPop(["jobs"], 30);
    if ($job === false) exit($redis->getLastError());
    if (!$job) continue;
    if ($redis->multi()->incr("runs:$job[1]")->exec() !== [1]) exit("the transaction of job $job[1] did not run once");
    file_put_contents(getenv("DONE"), "$job[1]\n", FILE_APPEND);
}
