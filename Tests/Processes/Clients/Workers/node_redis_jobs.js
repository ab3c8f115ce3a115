// For workers.py: adds the jobs in its arguments, or works if there are none. Any error ends the process.
const fs = require("fs");
const redis = require("redis").createClient({ url: process.env.REDIS_URL });

async function main(numbers) {
  await redis.connect();
  if (numbers.length > 0) {
    await redis.rPush("jobs", numbers);
    return redis.disconnect();
  }
  for (;;) {
    const number = await redis.blMove("jobs", "active", "LEFT", "RIGHT", 0);
    const [removed] = await redis.multi().lRem("active", 1, number).incr("finished").exec();
    if (removed !== 1) throw new Error(`the transaction of job ${number} ran twice`);
    fs.appendFileSync(process.env.DONE, `${number}\n`);
  }
}

main(process.argv.slice(2));
