import TernDrivers

ServerProgram.run(CurrentProcess.arguments)
