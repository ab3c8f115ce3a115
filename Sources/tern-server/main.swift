ServerProgram.run(CommandLine.arguments)
