import kafkajs from "kafkajs";

const kafka = new kafkajs.Kafka({ brokers: [process.argv[2]], logLevel: kafkajs.logLevel.WARN });
const consumer = kafka.consumer({ groupId: "node" });
await consumer.connect();
await consumer.subscribe({ topics: ["purchases"], fromBeginning: true });
await consumer.run({ eachMessage: async ({ message }) => console.log(`${message.value}`) });
process.once("SIGINT", () => consumer.disconnect());
