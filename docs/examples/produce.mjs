import kafkajs from "kafkajs";

const kafka = new kafkajs.Kafka({ brokers: [process.argv[2]] });
const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
await producer.connect();
await producer.send({ topic: "purchases", messages: [{ key: "cart-1", value: "coffee" }] });
console.log("stored");
await producer.disconnect();
