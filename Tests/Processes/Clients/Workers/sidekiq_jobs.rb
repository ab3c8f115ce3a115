# The Sidekiq job of workers.py. As a program, it adds the jobs in its arguments.
require "sidekiq"

Redis.silence_deprecations = true if defined?(Redis)

class Record
  include Sidekiq::Worker

  def perform(number)
    sleep 0.05
    File.write(ENV.fetch("DONE"), "#{number}\n", mode: "a")
  end
end

Record.perform_bulk(ARGV.zip) if $PROGRAM_NAME == __FILE__
